using Cluster.Consensus;

namespace Cluster.Runtime.Loop;

/// <summary>
/// Who wakes up for the next tick: the loop, or the pulse thread in its place. That one is woken for every heartbeat or its answer anyway, and on an idle node a second thread that
/// wakes beside it doubles the wake-ups. Whoever ends a turn with the core leaves the alarm <see cref="IsSet"/>, or wakes the loop. Under the lock of the <see cref="Inbox"/>.
/// </summary>
internal sealed class TickAlarm
{
    /// <summary>Any thread is woken a little late.</summary>
    private static readonly TimeSpan s_late = TimeSpan.FromMilliseconds(5);

    private MonotonicTime _loopWakesAt = MonotonicTime.DistantFuture;
    private MonotonicTime _standInComesAt = MonotonicTime.DistantFuture;

    /// <summary>What the core wanted at the end of the last turn.</summary>
    public NextTick Next { get; set; } = new(MonotonicTime.DistantFuture);

    /// <summary>Whether somebody will be there in time.</summary>
    public bool IsSet => _loopWakesAt <= Next.Due || StandInComes;

    private bool StandInComes => Next.IsLight && _standInComesAt <= Next.Due;

    /// <summary>The loop goes to sleep, before the tick is due.</summary>
    /// <returns>For how long; <see cref="Timeout.InfiniteTimeSpan"/> until it is woken.</returns>
    public TimeSpan LoopSleeps(MonotonicTime now)
    {
        _loopWakesAt = StandInComes ? MonotonicTime.DistantFuture : Next.Due;
        return StandInComes ? Timeout.InfiniteTimeSpan : Next.Due - now;
    }

    /// <summary>Whether the stand-in is to run the core now: the tick is its own, or the machine has no time for the loop.</summary>
    public bool WantsStandIn(MonotonicTime now) => now - (Next.IsLight ? TimeSpan.Zero : s_late) >= Next.Due;

    /// <summary>The stand-in goes to sleep.</summary>
    /// <returns>When it has to be back; null when nobody counts on it.</returns>
    public MonotonicTime? StandInSleeps()
    {
        _standInComesAt = Next.IsLight ? Next.Due : MonotonicTime.DistantFuture;
        return Next.IsLight ? Next.Due : null;
    }
}
