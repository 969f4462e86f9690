using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime;
using Cluster.Transport;

namespace Cluster.Api.Server.Tests.Support;

/// <content>What the node observes itself, as the runtime reports it.</content>
internal sealed partial class FakeCluster
{
    public ConsensusRole Role { get; set; } = ConsensusRole.Leader;

    public long ToleranceMs { get; set; } = 6000;

    public MembershipTiming Timing { get; set; } = MembershipTiming.Lan;

    public NodeCondition Condition { get; set; } = new();

    public MachineReadings Readings { get; set; } = new();

    public WatchdogDocument? Watchdog { get; set; }

    public string? WaitsToTakePart { get; set; }

    /// <summary>Links by node id. Without one, a node is heard while it is up and there is quorum.</summary>
    public Dictionary<uint, PeerLinkStatus> Peers { get; } = [];

    /// <summary>A link with one path for each failure, where null is a path that works.</summary>
    public static PeerLinkStatus Link(uint id, TimeSpan? silentFor, params Exception?[] failures)
    {
        PeerPathStatus[] paths =
        [
            .. failures.Select((failure, at) => new PeerPathStatus(
                new PeerAddress($"10.0.{at}.{id}", 7100), failure is null, at == 0, 1, 0, 0, 0, null, null, null, 0, 0)
            {
                Failure = failure is null ? null : LinkFailure.Of(failure),
            }),
        ];
        bool isConnected = paths.Any(path => path.IsConnected);
        return new PeerLinkStatus(new NodeId(id), $"n{id}", isConnected, isConnected, null, 0, 0, 0, paths, 0, 0)
        {
            SilentFor = silentFor,
            HeardFor = silentFor + TimeSpan.FromMinutes(5),
        };
    }

    public async Task<OwnStatus> ReadOwnStatusAsync(CancellationToken cancellation) =>
        new(Self, (await ReadAsync(cancellation)).Nodes.FirstOrDefault(node => node.Name == Self)?.State, Leader, LeaseHeld);

    /// <summary>The voters in the newest log entry, if they differ from the applied ones.</summary>
    public Consensus.ClusterConfiguration? Logged { get; set; }

    public Task<(string Node, MachineReadings Readings, MembershipTiming Timing)> ReadMachineAsync(
        CancellationToken cancellation) =>
        Task.FromResult((Self, Readings, Timing with { Tolerance = TimeSpan.FromMilliseconds(ToleranceMs) }));

    private LocalFacts Facts() => new()
    {
        Now = DateTime.UtcNow,
        Timing = Timing,
        SinceQuorum = SinceLeader,
        Peers = Nodes.ToArray().DistinctBy(node => node.Id).ToDictionary(
            node => node.Id,
            node => Peers.GetValueOrDefault(node.Id)
                ?? Link(node.Id, Quorate && node is { State: NodeState.Up, Suspect: null } ? TimeSpan.Zero : null)),
        Votes = new Dictionary<uint, int> { [1] = 1, [2] = 1, [3] = 1 },
        Quorum = Logged is null ? null : new QuorumFacts(Logged, "data"),
        Condition = Condition,
        Watchdog = Watchdog,
    };
}
