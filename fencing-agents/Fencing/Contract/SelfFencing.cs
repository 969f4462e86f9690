namespace Cluster.Fencing;

/// <summary>What is known of a target that stops itself, for agents that wait until it must have.</summary>
/// <param name="Life">
/// The target's life that is to be stopped: the number that tells it from all other lives of that node. What is addressed to it must not stop a later one.
/// </param>
/// <param name="Guard">
/// Within which time of its own clock, after the end of its last lease, the target's machine has been stopped by its own armed watchdog: what that life said itself when it joined.
/// Zero: it said nothing, and nothing may be concluded from waiting.
/// </param>
/// <param name="LeaseBound">For how long, by any clock within <paramref name="ClockRateBound"/>, a lease may last that was granted just before this action was decided.</param>
/// <param name="ClockRateBound">The greatest ratio between the rates of two clocks, from 1 on.</param>
public sealed record SelfFencing(ulong Life, TimeSpan Guard, TimeSpan LeaseBound, double ClockRateBound)
{
    /// <summary>
    /// For how long, by a clock within the bound, the target's last lease had already been over when this action was decided.
    /// Zero if that is not known. An agent that ignores it only waits longer than it must.
    /// </summary>
    public TimeSpan LeaseExpiredFor { get; init; }
}
