namespace Cluster.Fencing.PoisonPill;

/// <summary>How long a sender waits. Pure.</summary>
/// <remarks>
/// Let the message stand on a majority of the devices at t, by the sender's clock. The target's watchdog is petted only when it was decided to, and it is decided to only while its
/// lease holds or it reads a majority of the devices (<see cref="Watchdog.PetVerdict"/>). Its lease is over by L ρ after the attempt was committed, which was before t (L ρ: what a lease can last
/// by any clock; see <see cref="Watchdog.SelfFencingTime"/>). On the strength of its devices it is petted only before t + R by its own clock, R ρ by the sender's
/// (<see cref="PillWatcher"/>). So the last decision comes before t + max(L ρ, R ρ), and G of the target's clock later its machine has been reset, where G = 2 W allows for a thread
/// that is stopped between deciding and petting. A target that sees the pill, as most do within a second, stops long before.
/// </remarks>
internal static class PillTime
{
    /// <summary>For how long, from the moment on that the message stands on a majority of the devices.</summary>
    public static TimeSpan Wait(SelfFencing target, TimeSpan readTimeout, TimeSpan guard, TimeSpan margin)
    {
        var unread = Scaled(readTimeout, target.ClockRateBound);
        return (unread > target.LeaseBound ? unread : target.LeaseBound) + Scaled(guard, target.ClockRateBound) + margin;
    }

    private static TimeSpan Scaled(TimeSpan span, double bound) => TimeSpan.FromTicks((long)Math.Ceiling(span.Ticks * bound));
}
