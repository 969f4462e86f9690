using Cluster.Fencing;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Fencing;

/// <summary>The devices of a daemon's file apply to a node only until a device of the cluster names it.</summary>
internal static class DisplacedDevices
{
    /// <summary>One warning for each node whose devices in the file a write takes out of use.</summary>
    public static IEnumerable<string> Warnings(string written, FencingView before, FencingView after, FenceDeviceSet file) =>
        from target in after.Targets
        let node = target.Node.Name
        where target.IsOfCluster && before.FindTarget(node) is { IsOfCluster: false }
        let displaced = file.Levels(node).SelectMany(level => file.For(node, level)).Select(device => device.Name).ToArray()
        where displaced.Length > 0
        select $"Fence device '{written}' replaces the devices that the configuration file has for {node}: "
            + $"{string.Join(", ", displaced)}. Make sure that the cluster's devices include all that {node} needs, "
            + "or define this one in the daemons' files or the chart's values instead.";
}
