namespace Cluster.Fencing.Watchdog;

/// <summary>The arithmetic of stopping by a watchdog: what a node may promise, and how long the others wait. Pure.</summary>
/// <remarks>
/// <para><b>What a node promises.</b> Let W be the watchdog's timeout by the target's clock, and D the end of its last lease. <see cref="PettingRule"/> decides to pet only before D.
/// Deciding and petting are two steps, and anything may come between them: the thread may be stopped after it has looked at the clock and pet when it goes on. But if the watchdog
/// was last petted at p ≤ D, the machine is reset at p + W, so a late pet comes before p + W ≤ D + W, and there is none after it, because the next decision finds the lease over. The kernel
/// pets once more when the device is closed without the magic character, as it is when the process dies. That happens once, and before D + 2 W, or the machine has been reset already.
/// So the machine is reset before D + 3 W. Hence the promise G = 3 W (<see cref="Guard"/>).</para>
/// <para>No other program pets or changes the timer meanwhile; see <see cref="IMachineReset"/>.</para>
/// <para><b>Nodes of the first release</b> announce 2 W, which is a whole multiple of 2 s. A millisecond added to G tells the two apart, in the log and on poison-pill devices,
/// whose formats have no other place for it; <see cref="Covering"/> corrects the old value.</para>
/// <para><b>How long the others wait.</b> Let the attempt be committed when the executor's clock shows c, and let the executor begin at e ≥ c. A fence attempt is committed only when the
/// target is down; from its <c>NodeDown</c> on no leader grants its life a lease (a condemned life is granted nothing, and a later leader has applied the entry before it grants at
/// all). So its last lease was granted before c, and lasts, by any clock whose rate differs by no more than the factor ρ, at most L ρ from then: D is before c + L ρ by the executor's
/// clock. (It is over before c already, as S2 has it: <c>NodeDown</c> is proposed only then.) G of the target's clock is at most G ρ of the
/// executor's. So the machine is reset before c + L ρ + G ρ ≤ e + L ρ + G ρ, and whoever waits from e on for
/// <c>L ρ + G ρ + margin</c> by its own clock (<see cref="Wait"/>) tells the truth when it says that the target has been stopped.</para>
/// <para><b>With a tolerance</b> W is longer, and <see cref="TimeoutTuner"/> keeps the promise true while it changes. The leader
/// also records in <c>NodeDown</c> for how long, S, the lease had been over by its clock, from the moment that S2 proves. No
/// lease follows that proposal, so at least S / ρ of G has passed on the target, and at most G ρ - S remains for the
/// executor.</para>
/// <para>The margin is for what no clock shows: drivers that count in coarse steps, and the moment between the watchdog's bite and the last instruction of the processor.</para>
/// <para>An executor that is stopped, or suspended, while it waits only waits longer.</para>
/// </remarks>
public static class SelfFencingTime
{
    private static readonly TimeSpan s_mark = TimeSpan.FromMilliseconds(1);

    /// <summary>Within which time after the end of its last lease a machine has been reset whose watchdog has this timeout.</summary>
    public static TimeSpan Guard(TimeSpan watchdogTimeout) => (3 * watchdogTimeout) + s_mark;

    /// <summary>For how long the others wait, from the beginning of an attempt on, before they take the target for stopped.</summary>
    /// <param name="target">What is known of the target.</param>
    /// <param name="margin">Added at the end.</param>
    public static TimeSpan Wait(SelfFencing target, TimeSpan margin)
    {
        var guard = (long)Math.Ceiling(Covering(target.Guard, Guard).Ticks * target.ClockRateBound);
        return target.LeaseBound + TimeSpan.FromTicks(Math.Max(0, guard - target.LeaseExpiredFor.Ticks)) + margin;
    }

    /// <summary>A guard that covers the pet on close, from what a node of any release announced.</summary>
    /// <param name="announced">What the node announced.</param>
    /// <param name="guardOf">What this release announces for a watchdog timeout.</param>
    internal static TimeSpan Covering(TimeSpan announced, Func<TimeSpan, TimeSpan> guardOf) =>
        announced > TimeSpan.Zero && announced.Ticks % (2 * TimeSpan.TicksPerSecond) == 0 ? guardOf(announced / 2) : announced;
}
