namespace Cluster.Fencing;

/// <summary>Makes of a probe's answer what is known of its path. Pure.</summary>
internal static class PathJudge
{
    // So many answers that did not come in a row, and the path is broken. What a device says outright is believed at once.
    private const int SilencesBelieved = 2;

    public static PathFinding Judge(FencePath path, FenceProbe probe, PathFinding? former, TimeSpan took, DateTimeOffset at)
    {
        var failures = probe.IsSound ? 0 : (former?.FailuresInARow ?? 0) + 1;
        var sound = probe.IsSound || (former is { IsSound: true } && failures < SilencesBelieved && IsSilence(probe.Failure));
        return new PathFinding(path, probe, sound, took, at) { FailuresInARow = failures };
    }

    private static bool IsSilence(FenceFailure failure) => failure is FenceFailure.Unreachable or FenceFailure.TimedOut or FenceFailure.Device;
}
