using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Transport;
using Cluster.Transport.Security;

namespace Cluster.Runtime;

/// <summary>The settings of one node's daemon.</summary>
public sealed record NodeRuntimeOptions
{
    /// <summary>How long followers may wait to be told of a commit when no later entry brings it along.</summary>
    internal static readonly TimeSpan CommitNoticeDelay = TimeSpan.FromMilliseconds(1);

    /// <summary>Names the cluster; a peer that names another is refused, and so is a data folder of another.</summary>
    public required string ClusterId { get; init; }

    /// <summary>This node's number.</summary>
    public required NodeId Self { get; init; }

    /// <summary>
    /// The nodes that the cluster begins with, the same on every node; and this node, which listens at its own entry's addresses. Read at the first start and kept in
    /// the data folder; who is added and removed later stands in the log.
    /// </summary>
    public required IReadOnlyList<NodePeer> Nodes { get; init; }

    /// <summary>
    /// False for a node that is added to a cluster that exists: the other entries of <see cref="Nodes"/> are its founders, all of them, and this one is none. Counts at the first
    /// start only.
    /// </summary>
    public bool IsFounder { get; init; } = true;

    /// <summary>
    /// The founders that are to vote and hold no lock manager, the same on every node. The leader's word counts, when the cluster gets its first settings; from then on it is changed as
    /// all that is kept of a node.
    /// </summary>
    public IReadOnlyList<NodeId> Arbiters { get; init; } = [];

    /// <summary>
    /// The founders that are not there when the cluster begins, the same on every node: the others do not wait for their word that their data folders are empty. They are brought in
    /// when they come.
    /// </summary>
    public IReadOnlyList<NodeId> AbsentFounders { get; init; } = [];

    /// <summary>Whose Raft the cluster runs on, the same on every node. Stored in the data folder at the first start.</summary>
    public ConsensusEngine Engine { get; init; }

    /// <summary>Where the write-ahead log lives; made when missing. Belongs to one daemon at a time.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>The Unix socket for local lock managers; its folder is made when missing.</summary>
    public required string MemberSocketPath { get; init; }

    /// <summary>
    /// With what this node proves itself to its peers and tests them. Null: plain links that trust everyone who reaches them; that is
    /// logged as a warning and counted by a metric.
    /// </summary>
    public PeerTlsFiles? PeerTls { get; init; }

    /// <summary>Resolves the nodes' host names. Its addresses are kept in the data folder.</summary>
    public NameCache Names { get; init; } = NameCache.Shared;

    /// <summary>
    /// Timing of lease, detector and elections. In force until the cluster has settings (<see cref="ClusterState.Settings"/>), like the next four.
    /// </summary>
    public MembershipTiming Timing { get; init; } = MembershipTiming.Lan;

    /// <summary>How fence operations are driven. The levels are always this daemon's own.</summary>
    public FencePolicy Fencing { get; init; } = new();

    /// <summary>Who votes, and what is done when votes are missing.</summary>
    public QuorumPolicy Quorum { get; init; } = new();

    /// <summary>What becomes of group members that do not acknowledge.</summary>
    public GroupPolicy Groups { get; init; } = new();

    /// <summary>How much history is kept.</summary>
    public HistoryLimits Limits { get; init; } = new();

    /// <summary>Where this node's REST API is reached; told to the others at the join.</summary>
    public string ApiUrl { get; init; } = "";

    /// <summary>
    /// The IP address and port of the kubelet that runs this daemon; empty for none. While that kubelet answers, this node's
    /// silence does not get it fenced.
    /// </summary>
    public string Kubelet { get; init; } = "";

    /// <inheritdoc cref="MembershipOptions.ServiceTimeout"/>
    public Func<ClusterState, string, TimeSpan?>? ServiceTimeout { get; init; }

    /// <inheritdoc cref="MembershipOptions.HasWorkload"/>
    public bool HasWorkload { get; init; }

    /// <inheritdoc cref="MembershipOptions.Releasers"/>
    public IReadOnlyList<string> Releasers { get; init; } = [];

    /// <inheritdoc cref="MembershipOptions.ReleaseWait"/>
    public TimeSpan ReleaseWait { get; init; } = MembershipOptions.DefaultReleaseWait;

    /// <summary>
    /// Identifies the boot of this machine; null reads /proc/sys/kernel/random/boot_id. To be given only where processes stand
    /// for machines: whoever gives a new one vouches that nothing of the former life still runs.
    /// </summary>
    public string? BootId { get; init; }

    /// <inheritdoc cref="MembershipOptions.Identities"/>
    public IReadOnlyList<string> Identities { get; init; } = [];

    /// <summary>
    /// Within which time of its own clock, after the end of this node's last lease, its machine has been stopped by its own watchdog, which is armed already; zero: none promises
    /// that. The others count on it: whoever sets it goes by <see cref="NodeRuntime.Vitals"/>.
    /// </summary>
    public TimeSpan SelfFencing { get; init; }

    /// <summary>
    /// Whether something stops this machine when the node has lost its lease, and goes by <see cref="NodeVitals.LeaseDeadline"/>: then nobody may join a group on this node before its life
    /// has its first lease.
    /// </summary>
    public bool IsGuarded { get; init; }

    /// <summary>Called with the node before anything of it runs: whoever watches over it (a watchdog's keeper) must have begun before there is anything to be lost.</summary>
    public Action<NodeRuntime>? BeforeStart { get; init; }

    /// <summary>
    /// Takes a request, made on the member socket, to restart in place; the argument is true for a dry run. Returns why the daemon
    /// can't, or null if it can. Without it such requests are refused.
    /// </summary>
    public Func<bool, Task<RestartRefusal?>>? RestartInPlace { get; init; }

    /// <summary>
    /// How long the cluster is asked to wait for the next daemon when this one must stop while the kernel has lock spaces. Zero:
    /// not at all.
    /// </summary>
    public TimeSpan RestartGrace { get; init; }

    /// <summary>
    /// Whether a stop leaves local members and their holders to the next daemon on this boot, which resumes the incarnation
    /// even if only holders are left. A node that is drained or guarded stops for good all the same.
    /// </summary>
    public bool HandsOver { get; init; }

    /// <summary>Where holders reach a daemon that stops for good; null: beside the member socket.</summary>
    public string? StopSocketPath { get; init; }

    /// <summary>Writes to disk go to segments of this many bytes.</summary>
    public int LogSegmentBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>How many entries before a snapshot stay in the log, so that a node that is a little behind needs no snapshot.</summary>
    public int TrailingEntries { get; init; } = 5000;

    /// <summary>When the state is saved and the log shortened.</summary>
    public CompactionPolicy Compaction { get; init; } = new();

    /// <summary>
    /// Ends the process after a failed write or a broken invariant (S7); must not return control to a process that goes on
    /// serving. Null: the process ends at once with exit code 70, without running any handler.
    /// </summary>
    public Action<string, Exception>? FailFast { get; init; }

    /// <summary>The highest feature level that this build understands; other than the default only in tests of mixed builds.</summary>
    internal uint FeatureLevel { get; init; } = FeatureLevels.Understood;

    /// <summary>A node that has had a quorum for so long, without a break, is not ended by a later founding of the cluster; other than the default only in tests.</summary>
    internal TimeSpan SettledAfter { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>A cluster of up to so many nodes closes no link.</summary>
    internal int MaxMeshNodes { get; init; } = 16;

    /// <summary>In a larger one, a link without a voter is closed when it was unused for once or twice this time.</summary>
    internal TimeSpan LinkIdleAfter { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Runs with each sync of the log, as a slow disk would; for tests.</summary>
    internal Action? WithEachSync { get; init; }

    /// <summary>This node's entry in <see cref="Nodes"/>.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    internal NodePeer Own => Nodes.FirstOrDefault(node => node.Id == Self)
        ?? throw new ArgumentException($"this node has number {Self.Value}, but the list of nodes does not contain it; add it");

    internal void Validate()
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(ClusterId);
        ArgumentException.ThrowIfNullOrWhiteSpace(DataDirectory);
        ArgumentException.ThrowIfNullOrWhiteSpace(MemberSocketPath);
        Timing.Validate();
        _ = Own;
        foreach (NodePeer node in Nodes)
        {
            // A node that was added in the place of a founder may bear that one's name; no two founders do.
            bool Clashes(NodePeer other) => other.Id == node.Id || (other.Name == node.Name && (IsFounder || (node.Id != Self && other.Id != Self)));
            if (node.Id.IsNone || Nodes.Count(other => ReferenceEquals(other, node) || Clashes(other)) != 1)
            {
                throw new ArgumentException(
                    $"node {node.Id.Value} ({node.Name}) is invalid or listed twice: give each node a number from 1 on and a name of its own");
            }

            if (node.Addresses.Count is 0 or > LinkIdentity.MaxAddresses)
            {
                throw new ArgumentException(
                    $"node {node.Id.Value} ({node.Name}) has {node.Addresses.Count} addresses; give it 1 to {LinkIdentity.MaxAddresses}");
            }
        }
    }
}
