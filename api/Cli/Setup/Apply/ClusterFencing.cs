using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Setup;

/// <summary>The cluster's devices, topology and nodes as they were read. A change fails if another came first.</summary>
internal sealed class ClusterFencing
{
    private const string DevicesPath = "/v1/fencing/devices";
    private const string TopologyPath = "/v1/fencing/topology";
    private const string Newest = "?consistency=linearizable";

    private readonly ApiClient _api;
    private readonly string _who;
    private readonly Dictionary<string, ulong> _deviceVersions;
    private readonly Dictionary<string, string> _nodeVersions;
    private ulong _topologyVersion;

    private ClusterFencing(ApiClient api, string who, FenceDeviceList list, FenceTopologyDocument topology, NodeList nodes)
    {
        FenceDeviceDocument[] devices = [.. list.Devices.Where(device => device.Source == FenceDeviceSource.Cluster)];
        (_api, _who, _topologyVersion) = (api, who, topology.Version);
        _deviceVersions = devices.ToDictionary(device => device.Name, device => device.Version);
        _nodeVersions = nodes.Nodes.ToDictionary(node => node.Name, node => node.Version);
        Nodes = nodes.Nodes;
        LocalDevices = [.. list.Devices.Where(each => each.Source != FenceDeviceSource.Cluster).Select(each => each.Name)];
        Layout = new FencingLayout(
            devices.ToDictionary(device => device.Name, device => device.Device),
            topology.Levels,
            nodes.Nodes.ToDictionary(node => node.Name, node => node.Labels),
            devices.Where(device => device.Device.Targets!.ListedByDevice).ToDictionary(each => each.Name, each => each.UsedFor));
    }

    public FencingLayout Layout { get; }

    public IReadOnlyList<NodeDocument> Nodes { get; }

    /// <summary>The devices in the answering node's configuration file, which are no part of the layout.</summary>
    public IReadOnlyList<string> LocalDevices { get; }

    public static async Task<ClusterFencing> ReadAsync(ApiClient api, string who, CancellationToken cancellation)
    {
        // The topology comes first: a device that it names can't be removed, so each of them is in the list.
        (FenceTopologyDocument topology, _) =
            await api.GetAsync(TopologyPath + Newest, ApiJson.Default.FenceTopologyDocument, cancellation).ConfigureAwait(false);
        (FenceDeviceList devices, _) =
            await api.GetListAsync(DevicesPath, ApiJson.Default.FenceDeviceList, cancellation).ConfigureAwait(false);
        (NodeList nodes, _) = await api.GetListAsync("/v1/nodes", ApiJson.Default.NodeList, cancellation).ConfigureAwait(false);
        var cluster = new ClusterFencing(api, who, devices, topology, nodes);
        return topology.Levels.SelectMany(entry => entry.Devices).All(cluster.Layout.Devices.ContainsKey)
            ? cluster
            : throw new CliException(ExitCode.Refused, "The fence devices changed while they were read. Run the command again.");
    }

    /// <summary>Has the daemon validate a device without changing anything.</summary>
    /// <exception cref="CliException">It would be refused.</exception>
    public Task<FenceDeviceChange> TryAsync(string name, FenceDeviceSpec device, CancellationToken cancellation) =>
        PutAsync(name, device, isDry: true, cancellation);

    /// <summary>Has the daemon validate a change of a node without making it.</summary>
    /// <exception cref="CliException">It would be refused.</exception>
    public Task TryAsync(FencingStep.ChangeNode change, CancellationToken cancellation) =>
        ChangeAsync(change, isDry: true, cancellation);

    /// <exception cref="CliException">It was refused, or its outcome is unknown.</exception>
    public async Task WriteAsync(FencingStep step, CancellationToken cancellation)
    {
        switch (step)
        {
            case FencingStep.PutDevice put:
                FenceDeviceChange written =
                    await PutAsync(put.Name, put.Device, isDry: false, cancellation).ConfigureAwait(false);
                _deviceVersions[put.Name] = written.Device.Version;
                break;
            case FencingStep.RemoveDevice remove:
                await _api.DeleteAsync(
                    $"{DevicesPath}/{Uri.EscapeDataString(remove.Name)}?who={Uri.EscapeDataString(_who)}",
                    ApiJson.Default.FenceDeviceRemoval,
                    cancellation).ConfigureAwait(false);
                break;
            case FencingStep.PutTopology topology:
                (FenceTopologyDocument after, _) = await _api.SendAsync(
                    HttpMethod.Put,
                    TopologyPath,
                    new FenceTopologyRequest { Who = _who, BasedOn = _topologyVersion, Levels = topology.Entries },
                    ApiJson.Default.FenceTopologyRequest,
                    ApiJson.Default.FenceTopologyDocument,
                    cancellation).ConfigureAwait(false);
                _topologyVersion = after.Version;
                break;
            case FencingStep.ChangeNode change:
                _nodeVersions[change.Name] =
                    (await ChangeAsync(change, isDry: false, cancellation).ConfigureAwait(false)).Version;
                break;
        }
    }

    private static string Query(bool isDry) => isDry ? "?dryRun=true" : "";

    private async Task<FenceDeviceChange> PutAsync(
        string name, FenceDeviceSpec device, bool isDry, CancellationToken cancellation) =>
        (await _api.SendAsync(
            HttpMethod.Put,
            $"{DevicesPath}/{Uri.EscapeDataString(name)}{Query(isDry)}",
            new FenceDeviceRequest { Who = _who, BasedOn = _deviceVersions.GetValueOrDefault(name), Device = device },
            ApiJson.Default.FenceDeviceRequest,
            ApiJson.Default.FenceDeviceChange,
            cancellation).ConfigureAwait(false)).Document;

    private async Task<NodeDocument> ChangeAsync(FencingStep.ChangeNode change, bool isDry, CancellationToken cancellation) =>
        (await _api.SendAsync(
            HttpMethod.Patch,
            $"/v1/nodes/{Uri.EscapeDataString(change.Name)}{Query(isDry)}",
            new NodeChangeRequest { Who = _who, Votes = (uint?)change.Properties.Votes, Labels = change.Properties.Labels },
            ApiJson.Default.NodeChangeRequest,
            ApiJson.Default.NodeDocument,
            cancellation,
            ifMatch: _nodeVersions[change.Name]).ConfigureAwait(false)).Document;
}
