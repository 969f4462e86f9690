using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>The settings of one node's membership core.</summary>
public sealed record MembershipOptions
{
    /// <summary>This node.</summary>
    public required NodeId Self { get; init; }

    /// <summary>
    /// The founders: the nodes that the cluster began with, the same list on every node for ever. A node that was added later is not among them; what was
    /// added, changed and removed since stands in the log.
    /// </summary>
    public required IReadOnlyList<ConfiguredNode> Nodes { get; init; }

    /// <summary>This node's name; to be given by one that is not among <see cref="Nodes"/>. Empty: its name there.</summary>
    public string Name { get; init; } = "";

    /// <summary>Where this node's REST API is reached; told to the others at the join.</summary>
    public string ApiUrl { get; init; } = "";

    /// <summary>
    /// The IP address and port of the kubelet that runs this daemon; empty for none. While that kubelet answers, this node's
    /// silence does not get it fenced.
    /// </summary>
    public string Kubelet { get; init; } = "";

    /// <summary>
    /// How long the holder of the named service may lack a supervisor before it is fenced; null for no limit. The core can't
    /// read a service's definition or reports. The function must be pure.
    /// </summary>
    public Func<ClusterState, string, TimeSpan?>? ServiceTimeout { get; init; }

    /// <summary>The default of <see cref="ReleaseWait"/>.</summary>
    public static TimeSpan DefaultReleaseWait { get; } = TimeSpan.FromSeconds(60);

    /// <summary>This machine runs an orchestrator's workload, and the shell carries out a <see cref="ReleaseDuty"/>.</summary>
    public bool HasWorkload { get; init; }

    /// <summary>The names of the members that may carry out a <see cref="ReleaseDuty"/>; empty if all may.</summary>
    public IReadOnlyList<string> Releasers { get; init; } = [];

    /// <summary>How long this node, as leader, lets a power-on wait for a release.</summary>
    public TimeSpan ReleaseWait { get; init; } = DefaultReleaseWait;

    /// <summary>
    /// Random number drawn by the shell at each start of the process; tells this life from every other. Each further life of the same
    /// process adds one, so that the lives of one process can be told from those of another.
    /// </summary>
    public required ulong Nonce { get; init; }

    /// <summary>Identifies the boot of this machine: after a reboot nothing of a former life can still run.</summary>
    public required string BootId { get; init; }

    /// <summary>
    /// The incarnation to take over instead of joining; none by default. The shell vouches that the daemon which ran it on this
    /// boot has ended, and that it watches that daemon's group members from now on.
    /// </summary>
    public Incarnation Resumes { get; init; }

    /// <summary>What the last daemon left at its exit. The shell vouches that no daemon has run since.</summary>
    public RestartPoint? RestartPoint { get; init; }

    /// <summary>The machine's UUID and serial numbers. A new boot ends a former incarnation only if it is on the same machine.</summary>
    public IReadOnlyList<string> Identities { get; init; } = [];

    /// <summary>
    /// Within which time of its own clock, after the end of this node's last lease, its machine has been stopped by its own watchdog, which the shell has armed before; zero: none
    /// promises that. Told to the others (<see cref="NodeRecord.SelfFencing"/>), who rely on it.
    /// </summary>
    public TimeSpan SelfFencing { get; init; }

    /// <summary>
    /// Whether something stops this node's machine when it has lost its lease, and goes by its never having had one as long as that is so: then nobody may join a group on it before its
    /// life has its first lease. Follows from <see cref="SelfFencing"/> where that is set.
    /// </summary>
    public bool IsGuarded { get; init; }

    /// <summary>The highest feature level that this build understands; other than the default only in tests of mixed builds.</summary>
    public uint FeatureLevel { get; init; } = FeatureLevels.Understood;

    /// <summary>Timing, as configured. In force until the cluster has settings (<see cref="ClusterState.Settings"/>), like the next four.</summary>
    public MembershipTiming Timing { get; init; } = MembershipTiming.Lan;

    /// <summary>What a former life of this node has left on disk (<see cref="NodeEffects.TimingToStore"/>); null for none.</summary>
    public StoredTiming? StoredTiming { get; init; }

    /// <summary>Fencing policy of the leader, as configured. Its levels are always this daemon's own.</summary>
    public FencePolicy Fencing { get; init; } = new();

    /// <summary>Quorum, as configured.</summary>
    public QuorumPolicy Quorum { get; init; } = new();

    /// <summary>
    /// The founders that are to be arbiters, as configured. Looked at until the cluster has its first settings: the leader's word counts, as with those.
    /// </summary>
    public IReadOnlyList<NodeId> Arbiters { get; init; } = [];

    /// <summary>Deadlines of groups, as configured.</summary>
    public GroupPolicy Groups { get; init; } = new();

    /// <summary>How much history is kept, as configured.</summary>
    public HistoryLimits Limits { get; init; } = new();

    /// <summary>When the log is shortened.</summary>
    public CompactionPolicy Compaction { get; init; } = new();

    /// <summary>Canaries for the simulator; never set in production.</summary>
    public MembershipMutations Mutations { get; init; }

    /// <inheritdoc cref="Mutations"/>
    public RestartMutations RestartMutations { get; init; }

    /// <inheritdoc cref="Mutations"/>
    public KernelMutations KernelMutations { get; init; }

    /// <inheritdoc cref="Mutations"/>
    public ForgettingMutations ForgettingMutations { get; init; }

    /// <inheritdoc cref="Mutations"/>
    public ToleranceMutations ToleranceMutations { get; init; }

    /// <summary>With more nodes than this, the duties do not run after every message. Only the simulator changes it.</summary>
    public int MaxUnpacedNodes { get; init; } = 32;
}

/// <summary>A node as configured.</summary>
public sealed record ConfiguredNode(NodeId Id, string Name)
{
    /// <summary>
    /// The peer endpoints under which this node was told to reach it, <c>host:port</c>, the preferred one first. In force until the cluster itself is told others
    /// (<see cref="NodeRecord.Addresses"/>); nodes need not agree on them, so no rule depends on them.
    /// </summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];
}
