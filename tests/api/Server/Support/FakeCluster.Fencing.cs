using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using FenceKind = Cluster.Membership.Protocol.FenceKind;

namespace Cluster.Api.Server.Tests.Support;

/// <content>Fence devices and their topology.</content>
internal sealed partial class FakeCluster
{
    private ulong _version = 100;

    public SortedDictionary<string, KnownDevice> Devices { get; } = new(StringComparer.Ordinal);

    public KnownTopology Topology { get; private set; } = KnownTopology.None;

    /// <summary>What members reported, by node.</summary>
    public Dictionary<string, List<KnownPath>> Paths { get; } = [];

    public FencePlanDocument? Plan { get; set; }

    public Task<ulong> ReadAppliedAsync(CancellationToken cancellation) => Task.FromResult(_version);

    public Task<FencingView> ReadFencingAsync(CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult(new FencingView
            {
                Self = "n1",
                SelfId = 1,
                Incarnation = 11,
                Applied = _version,
                IsReplicated = true,
                Devices = [.. Devices.Values],
                Topology = Topology,
                Targets = [.. Nodes.ToArray().Select(Target)],
                ProbeEvery = TimeSpan.FromMinutes(1),
                Tries = 1,
            });
        }
    }

    public Task<FencePlanDocument?> PlanFenceAsync(string node, FenceKind kind, CancellationToken cancellation) =>
        Task.FromResult(Nodes.Exists(each => each.Name == node) ? Plan : null);

    private KnownTarget Target(NodeDocument node)
    {
        FenceLevel[] byTopology = [.. Topology.Levels.Where(level => level.Targets.Names.Contains(node.Name)).Select(level => new FenceLevel(level.Level, [.. level.Devices]))];
        FenceLevel[] byDevice =
        [
            .. Devices.Values.Where(device => device.Config.Targets.Names.Contains(node.Name)).GroupBy(device => device.Config.Level)
                .OrderBy(level => level.Key).Select(level => new FenceLevel(level.Key, [.. level.Select(device => device.Config.Name)])),
        ];
        FenceLevel[] levels = byTopology.Length > 0 ? byTopology : byDevice;
        Readiness readiness = Enum.GetValues<Readiness>().First(each => Fencing.FencingProjection.Of(each) == node.Readiness);
        return new KnownTarget(
            new FenceNode(node.Name) { Labels = node.Labels.ToDictionary() }, node.State == NodeState.Up, levels.Length > 0, levels, readiness, node.ReadinessBecause ?? "", Paths.GetValueOrDefault(node.Name) ?? []);
    }
}
