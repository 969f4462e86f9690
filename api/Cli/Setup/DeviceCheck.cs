using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Fencing.Exec;
using Cluster.Fencing.Ipmi;
using Cluster.Fencing.Redfish;

namespace Cluster.Api.Cli.Setup;

/// <summary>Checks of devices that need no daemon. No device is contacted.</summary>
/// <param name="runsAgents">Whether <c>fence_*</c> programs of this machine may be asked for their metadata.</param>
internal sealed class DeviceCheck(bool runsAgents)
{
    private readonly FenceAgentRegistry _registry = runsAgents
        ? new([new IpmiAgentFactory(), new RedfishAgentFactory(), new ExecAgentFactory()])
        : new([new IpmiAgentFactory(), new RedfishAgentFactory()]);

    /// <summary>What the agents of this program have against the devices' parameters and secrets.</summary>
    public async Task<List<string>> ErrorsAsync(
        IReadOnlyDictionary<string, FenceDeviceSpec> devices, ISecretSource secrets, CancellationToken cancellation)
    {
        List<string> errors = [];
        foreach (FenceDevice device in devices.Select(Device).Where(device => _registry.Find(device) is not null))
        {
            errors.AddRange((await _registry.CheckAsync(device, secrets, cancellation).ConfigureAwait(false)).Errors);
        }

        return errors;
    }

    /// <summary>
    /// An error for each two devices that switch the same machine or plug for different nodes. A daemon compares a device only
    /// with those that it has already, so it would find two new ones halfway through.
    /// </summary>
    public async Task<List<string>> OverlapsAsync(
        IReadOnlyDictionary<string, FenceDeviceSpec> devices, CancellationToken cancellation)
    {
        List<string> errors = [];
        Dictionary<(string Agent, string Switched), (string Device, string Node)> users = [];
        foreach (FenceDevice device in devices.Where(pair => !pair.Value.Disabled).Select(Device).Select(_registry.WrittenOut))
        {
            foreach ((string node, string switched) in await SwitchedAsync(device, cancellation).ConfigureAwait(false))
            {
                if (!users.TryAdd((device.Agent, switched), (device.Name, node))
                    && users[(device.Agent, switched)] is var first && first.Node != node && first.Device != device.Name)
                {
                    errors.Add($"Fence devices '{first.Device}' and '{device.Name}' would switch the same machine or plug for "
                        + $"{first.Node} and for {node}. Correct the address or plug of one of them.");
                }
            }
        }

        return errors;
    }

    private async Task<IEnumerable<(string Node, string Switched)>> SwitchedAsync(
        FenceDevice device, CancellationToken cancellation)
    {
        try
        {
            if (_registry.Find(device) is { } factory
                && (await factory.DescribeAsync(device, cancellation).ConfigureAwait(false)).SwitchedByTarget is { } known)
            {
                return known.SelectMany(entry => entry.Value.Select(key => (entry.Key, key)));
            }
        }
        catch (FenceConfigurationException)
        {
            // Whether a single device is valid is decided elsewhere.
        }

        string parameters = YamlText.Map(device.Parameters.OrderBy(pair => pair.Key, StringComparer.Ordinal));
        return device.Plugs.SelectMany(
            entry => entry.Value.Select(plug => (entry.Key, $"{parameters} {FencePlugRules.Canonical(plug)}")));
    }

    private static FenceDevice Device(KeyValuePair<string, FenceDeviceSpec> device) =>
        new(device.Key, device.Value.Agent!, device.Value.Targets!.Names, device.Value.Parameters)
        {
            TargetPattern = device.Value.Targets.Pattern ?? "",
            TargetLabels = device.Value.Targets.Labels,
            TargetsListedByDevice = device.Value.Targets.ListedByDevice,
            Plugs = device.Value.Plugs,
        };
}
