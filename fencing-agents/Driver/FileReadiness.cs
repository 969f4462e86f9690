using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>
/// The readiness of a node that only devices of the daemons' own files name, as far as this daemon's probes show it, and in a
/// large cluster the reports of the node's probers.
/// </summary>
internal static class FileReadiness
{
    /// <returns>Null while no path to the node has been probed.</returns>
    public static TargetReadiness? Of(FenceEngine engine, string target, string self)
    {
        KnownPath[] paths = [.. Own(engine, target, self), .. Reports(engine, target)];
        TargetReadiness[] all =
            [.. paths.GroupBy(path => path.Reporter).Select(found => From(engine, target, found)).OfType<TargetReadiness>()];
        if (all.Length <= 1)
        {
            return all.FirstOrDefault();
        }

        return all.Count(each => each.Readiness == Readiness.Ready) >= 2
            ? new TargetReadiness(Readiness.Ready, "")
            : new TargetReadiness(
                all.All(each => each.Readiness == Readiness.NotReady) ? Readiness.NotReady : Readiness.Degraded,
                string.Join("; ", all.Select(each => each.Because).Where(because => because.Length > 0).Distinct()));
    }

    /// <summary>What other members have reported of the devices that this daemon's file has for a node.</summary>
    public static IEnumerable<KnownPath> Reports(FenceEngine engine, string target) =>
        DevicesOf(engine, target).SelectMany(device => engine.FileReportsOf(device, target));

    /// <summary>What this daemon has found of them.</summary>
    public static IEnumerable<PathFinding> Findings(FenceEngine engine, string target) => DevicesOf(engine, target)
        .Order(StringComparer.Ordinal).Select(device => engine.FilePaths.FindingOf(device, target)).OfType<PathFinding>();

    private static IEnumerable<string> DevicesOf(FenceEngine engine, string target) =>
        engine.FileDevices.Levels(target).SelectMany(level => engine.FileDevices.For(target, level)).Select(each => each.Name);

    private static IEnumerable<KnownPath> Own(FenceEngine engine, string target, string self) => Findings(engine, target).Select(
        each => new KnownPath(each.Path.Device, 0, self, each.IsSound, FenceDriver.Word(each.Probe.Failure), "", "", 0)
        {
            IsPassive = each.Probe.IsPassive,
        });

    /// <summary>As far as one member's probes show it.</summary>
    private static TargetReadiness? From(FenceEngine engine, string target, IEnumerable<KnownPath> found)
    {
        List<KnownPath?[]> levels =
        [
            .. engine.FileDevices.Levels(target).Select(level => engine.FileDevices.For(target, level)
                .Select(device => found.FirstOrDefault(path => path.Device == device.Name)).ToArray()),
        ];
        string because = string.Join(
            "; ", levels.SelectMany(level => level).OfType<KnownPath>().Where(path => !path.Sound)
                .Select(path => $"{path.Device} from {path.Reporter}: {path.Failure}"));
        bool works = levels.Exists(level => Array.TrueForAll(level, path => path is { Sound: true, IsPassive: false }));
        if (!works && because.Length == 0 && levels.TrueForAll(level => level.Any(path => path?.IsPassive == true)))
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
