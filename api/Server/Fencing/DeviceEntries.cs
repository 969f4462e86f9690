using System.Collections.ObjectModel;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>Checks a device's entries for single targets against the cluster's nodes, which its agent does not know.</summary>
internal static class DeviceEntries
{
    /// <summary>An error for each map of the device that has an entry for a node that is not its target.</summary>
    public static IEnumerable<string> Strays(
        FenceDeviceConfig config, FenceDevice device, FenceAgentDescription about, FencingView view)
    {
        IEnumerable<string> selected = view.Targets.Select(target => target.Node)
            .Where(node =>
                device.TargetsListedByDevice || (device.TargetLabels.Count > 0 && !device.TargetLabels.Except(node.Labels).Any()))
            .Select(node => node.Name);
        FenceDevice named = device with
        {
            Targets = [.. device.Targets.Union(selected)],
            TargetLabels = ReadOnlyDictionary<string, string>.Empty,
            TargetsListedByDevice = false,
        };
        string?[] errors =
        [
            Stray(named, "the map of plugs", device.Plugs.Keys.Union(about.SwitchedByTarget?.Keys ?? [])),
            Stray(named, "the map of delays (--delay-of)", config.TargetDelays.Select(delay => delay.Target)),
        ];
        return errors.OfType<string>();
    }

    private static string? Stray(FenceDevice device, string source, IEnumerable<string> entries) =>
        FencePlugRules.Complaint(device, source, entries.ToDictionary(entry => entry, IReadOnlyList<string> (_) => []));
}
