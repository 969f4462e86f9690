using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>
/// The readiness of a node that only devices of the daemons' own files name, as far as this daemon's probes show it.
/// </summary>
internal static class FileReadiness
{
    /// <returns>Null while no path to the node has been probed.</returns>
    public static TargetReadiness? Of(FenceEngine engine, string target, string self)
    {
        List<PathFinding?[]> levels =
        [
            .. engine.FileDevices.Levels(target).Select(level =>
                engine.FileDevices.For(target, level).Select(device => engine.FilePaths.FindingOf(device.Name, target))
                    .ToArray()),
        ];
        PathFinding[] found = [.. levels.SelectMany(level => level).OfType<PathFinding>()];
        string because = string.Join(
            "; ", found.Where(path => !path.IsSound)
                .Select(path => $"{path.Path.Device} from {self}: {FenceDriver.Word(path.Probe.Failure)}"));
        bool works = levels.Exists(level => Array.TrueForAll(level, path => path is { IsSound: true, Probe.IsPassive: false }));
        if (!works && because.Length == 0 && levels.Count > 0
            && levels.TrueForAll(level => level.Any(path => path?.Probe.IsPassive == true)))
        {
            because = "its levels only wait for a crash dump; add one that stops a hung node";
        }

        return (works, because.Length > 0) switch
        {
            (true, false) => new TargetReadiness(Readiness.Ready, ""),
            (true, true) => new TargetReadiness(Readiness.Degraded, because),
            (false, true) => new TargetReadiness(Readiness.NotReady, because),
            _ => null,
        };
    }
}
