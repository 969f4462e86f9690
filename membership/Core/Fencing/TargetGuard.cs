namespace Cluster.Membership;

/// <summary>What the ledger knows of the life that a fence attempt is about, for agents that count on a target to stop itself.</summary>
/// <param name="Life">The life to be stopped.</param>
/// <param name="SelfFencing">What that life said of its watchdog (<see cref="NodeRecord.SelfFencing"/>); zero: nothing stops it by itself.</param>
/// <param name="LeaseBound">For how long, by any clock within <paramref name="ClockRateBound"/>, a lease may last that was granted just before the attempt was committed.</param>
/// <param name="ClockRateBound">The greatest ratio between the rates of two clocks.</param>
public sealed record TargetGuard(Incarnation Life, TimeSpan SelfFencing, TimeSpan LeaseBound, double ClockRateBound)
{
    /// <summary>For how long, by the leader's clock, the target's last lease had been over when it was declared down.</summary>
    public TimeSpan LeaseExpiredFor { get; init; }
}
