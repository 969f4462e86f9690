namespace Cluster.Fencing;

/// <summary>Makes of a probe's answer what is known of its path. Pure.</summary>
internal static class PathJudge
{
    public static PathFinding Judge(FencePath path, FenceProbe probe, PathFinding? former, TimeSpan took, DateTimeOffset at) =>
        new(path, probe, probe.IsSound, took, at) { FailuresInARow = probe.IsSound ? 0 : (former?.FailuresInARow ?? 0) + 1 };
}
