using Cluster.Fencing.Watchdog;

namespace Cluster.Fencing.PoisonPill;

/// <summary>How long a sender waits. Pure.</summary>
/// <remarks>
/// Let the message stand on a majority of the devices at t, by the sender's clock. The target's watchdog is petted only when it was decided to, and it is decided to only while its
/// lease holds or it reads a majority of the devices (<see cref="PetVerdict"/>). Its lease is over by L ρ after the attempt was committed, which was before t (L ρ: what a lease can last
/// by any clock; see <see cref="SelfFencingTime"/>). On the strength of its devices it is petted only before t + R by its own clock, R ρ by the sender's
/// (<see cref="PillWatcher"/>). So the last decision comes before t + max(L ρ, R ρ), and G of the target's clock later its machine has been reset, where G allows for a thread
/// that is stopped between deciding and petting, and for the pet on close (<see cref="Guard"/>). A target that sees the pill, as most do within a second, stops long before.
/// </remarks>
public static class PillTime
{
    /// <summary>Within which time after its last decision to pet a machine has been reset: what a node writes on its devices.</summary>
    /// <remarks>
    /// The keeper sleeps for its pause P between a pet and the next decision. So the pet before the last decision d came by d - P,
    /// and the late pet, the pet on close and the reset each follow within W: the machine is reset before d + 3 W - P. Counting P
    /// keeps the default wait within the default attempt deadline.
    /// </remarks>
    public static TimeSpan Guard(TimeSpan watchdogTimeout) =>
        SelfFencingTime.Guard(watchdogTimeout) - WatchdogKeeper.PauseOf(watchdogTimeout);

    /// <summary>For how long, from the moment on that the message stands on a majority of the devices.</summary>
    internal static TimeSpan Wait(SelfFencing target, TimeSpan readTimeout, TimeSpan guard, TimeSpan margin)
    {
        var unread = Scaled(readTimeout, target.ClockRateBound);
        return (unread > target.LeaseBound ? unread : target.LeaseBound) + Scaled(SelfFencingTime.Covering(guard, Guard), target.ClockRateBound) + margin;
    }

    private static TimeSpan Scaled(TimeSpan span, double bound) => TimeSpan.FromTicks((long)Math.Ceiling(span.Ticks * bound));
}
