namespace Cluster.Fencing;

/// <summary>What is known of a path.</summary>
/// <param name="Path">Which one.</param>
/// <param name="Probe">The newest answer.</param>
/// <param name="IsSound">Whether it counts as usable.</param>
/// <param name="Took">How long the newest probe took.</param>
/// <param name="At">When it ended.</param>
public sealed record PathFinding(FencePath Path, FenceProbe Probe, bool IsSound, TimeSpan Took, DateTimeOffset At)
{
    /// <summary>How many probes in a row have failed.</summary>
    public int FailuresInARow { get; init; }
}
