using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;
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

    /// <summary>Each level that the test has arranged for a node is one BMC in the daemon's file.</summary>
    public Task<ForecastDocument> ForecastAsync(ForecastQuestion question, CancellationToken cancellation)
    {
        lock (_gate)
        {
            ILookup<string, FileDevice> devices = Nodes
                .SelectMany(node => node.FenceLevels.Select(level => (node.Name, Level: level)))
                .ToLookup(each => each.Name, each => new FileDevice(each.Level, $"bmc-{each.Name}", "ipmi"));
            var facts = new ForecastFacts(Self, Settings[^1].Values)
            {
                IsStale = !Quorate,
                Leader = new(Nodes.Find(node => node.Name == Leader)?.Id ?? 0),
                FileDevices = name => [.. devices[name]],
            };
            ClusterState state = RestoreState(_version);
            return Task.FromResult(ForecastProjection.Copy(state, ServiceProjection.Copy(state, Self), facts, question)());
        }
    }

    /// <summary>Gives each node the obstacle that the real state finds for it.</summary>
    public void ShowObstacles()
    {
        ClusterState state = RestoreState(_version);
        var forecast = new FailoverForecast(state, Settings[^1].Values);
        Nodes = Nodes.ConvertAll(node => forecast.ObstacleOf(state.FindNode(node.Name)!) is var (kind, reason, remedy)
            ? node with { FailoverObstacle = new(kind, reason, remedy) }
            : node);
    }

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
