using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>The readiness of a node that only devices of the daemons' own files name, as far as this daemon's probes show it.</summary>
internal static class FileReadiness
{
    /// <returns>Null while no path to the node has been probed.</returns>
    public static TargetReadiness? Of(FenceEngine engine, string target, string self)
    {
        List<PathFinding?[]> levels =
        [
            .. engine.FileDevices.Levels(target).Select(level =>
                engine.FileDevices.For(target, level).Select(device => engine.FilePaths.FindingOf(device.Name, target)).ToArray()),
        ];
        PathFinding[] found = [.. levels.SelectMany(level => level).OfType<PathFinding>()];
        string because = string.Join(
            "; ", found.Where(path => !path.IsSound).Select(path => $"{path.Path.Device} from {self}: {FenceDriver.Word(path.Probe.Failure)}"));
        bool works = levels.Exists(level => Array.TrueForAll(level, path => path?.IsSound == true));
        return (works, because.Length > 0) switch
        {
            (true, false) => new TargetReadiness(Readiness.Ready, ""),
            (true, true) => new TargetReadiness(Readiness.Degraded, because),
            (false, true) => new TargetReadiness(Readiness.NotReady, because),
            _ => null,
        };
    }
}
