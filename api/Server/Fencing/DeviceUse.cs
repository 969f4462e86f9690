using Cluster.Api.Contract;
using Cluster.Fencing.Driver;

namespace Cluster.Api.Server.Fencing;

/// <summary>The nodes of each fence device, from one pass over the targets.</summary>
internal sealed class DeviceUse(FencingView view, FenceEngine engine)
{
    private readonly ILookup<string, string> _nodes = view.Targets
        .SelectMany(target => target.Levels.SelectMany(level => level.Devices), (target, device) => (device, target.Node.Name))
        .ToLookup(each => each.device, each => each.Name);

    private readonly ILookup<string, string> _failures = view.Targets
        .SelectMany(target => target.Paths.Where(path => !path.Sound), (target, path) => (path.Device, target.Node.Name))
        .ToLookup(each => each.Device, each => each.Name);

    private readonly ILookup<string, string> _fileFailures = view.Targets
        .SelectMany(target => DeviceDocuments.FilePaths(engine, target.Node.Name, view.Self))
        .Where(path => !path.Sound)
        .ToLookup(path => path.Device, path => path.Node);

    /// <summary>The nodes whose levels have this device of the cluster.</summary>
    public string[] NodesOf(string device) => [.. _nodes[device].Distinct()];

    /// <summary>The nodes for which a probe of the device has failed; null if there is none.</summary>
    public string[]? FailuresOf(string device, FenceDeviceSource source)
    {
        string[] nodes = [.. (source == FenceDeviceSource.File ? _fileFailures : _failures)[device].Distinct()];
        return nodes.Length == 0 ? null : nodes;
    }
}
