using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>What duties and shells read.</content>
public sealed partial class ClusterState
{
    /// <summary>The last applied log index.</summary>
    public LogIndex AppliedIndex => _context.Index;

    /// <summary>The newest events.</summary>
    public EventLog Events => _context.Events;

    /// <summary>The level that the cluster has reached; never falls. See <see cref="FeatureLevels"/>.</summary>
    public uint FeatureLevel => _context.FeatureLevel;

    /// <summary>
    /// The founding that this state comes from. It changes only when the state is rebuilt offline (<see cref="Refounding"/>).
    /// </summary>
    public Founding Founding => _context.Founding;

    /// <summary>The epoch of the set of nodes that are up.</summary>
    public Epoch Epoch => _context.Epoch;

    /// <summary>The settings, as far as the cluster has any: version 0 before the first change.</summary>
    public SettingsRecord Settings => _settings.Current;

    /// <summary>The tokens, ordered by their names.</summary>
    public IReadOnlyCollection<TokenRecord> Tokens => _tokens.All;

    /// <summary>The revocations in force, oldest first. A change makes a new list, so any thread may keep this one.</summary>
    public IReadOnlyList<Revocation> Revocations => _revocations.InForce;

    /// <summary>The last mark of the archive; null while there is none. Read it only.</summary>
    public ArchiveMark? Archive => _archive.Mark;

    /// <summary>All nodes, ordered by number.</summary>
    public IReadOnlyCollection<NodeRecord> Nodes => _nodes.All;

    /// <summary>Finds a node.</summary>
    public NodeRecord? FindNode(NodeId id) => _nodes.Find(id);

    /// <summary>Finds a node by name.</summary>
    public NodeRecord? FindNode(string name) => _nodes.Find(name);

    /// <summary>Whether this number belonged to a node that was removed: it is never used again.</summary>
    public bool IsRemoved(NodeId id) => _nodes.IsRemoved(id);

    /// <summary>The last committed configuration of the log; before the first, all initial members vote.</summary>
    public ClusterConfiguration Configuration => _voters.Configuration;

    /// <summary>The voters, ordered by number; while a change is under way, those that stay or come.</summary>
    public IReadOnlyList<NodeId> Voters => Configuration.Voters;

    /// <summary>What all votes count together.</summary>
    public int VotesTotal => _voters.VotesTotal;

    /// <summary>
    /// How many votes must agree: more than half. While a change is under way, a majority of the voters before it must agree too.
    /// </summary>
    public int VotesNeeded => _voters.VotesNeeded;

    /// <summary>What a node's vote counts now; 0 for one that has none.</summary>
    public int VotesOf(NodeId node) => _voters.VotesOf(node);

    /// <summary>
    /// Whether an incarnation has been part of the cluster since it was last assembled. As long as one such incarnation goes on,
    /// the cluster was never wholly down, and need not be assembled again.
    /// </summary>
    public bool IsAssembled(Incarnation incarnation) => _assembly.IsAssembled(incarnation);

    /// <summary>All fence operations, oldest first.</summary>
    public IReadOnlyCollection<FenceOperation> Operations => _ledger.All;

    /// <summary>The operations that are not closed, oldest first.</summary>
    public IReadOnlyCollection<FenceOperation> OpenOperations => _ledger.OpenOperations;

    /// <summary>The held fences of running nodes (<see cref="FenceOperation.IsDeferred"/>), oldest first.</summary>
    public IReadOnlyCollection<FenceOperation> DeferredOperations => _ledger.Deferred;

    /// <summary>The open and the deferred operations, oldest first.</summary>
    public IEnumerable<FenceOperation> UnfinishedOperations =>
        OpenOperations.Concat(DeferredOperations).OrderBy(each => each.Id.Value);

    /// <summary>The operations whose <see cref="FenceOperation.Release"/> is not finished, oldest first.</summary>
    public IReadOnlyCollection<FenceOperation> Releases => _ledger.Releases;

    /// <summary>Finds an operation.</summary>
    public FenceOperation? FindOperation(OperationId id) => _ledger.Find(id);

    /// <summary>The operation that is open to stop an incarnation of a node, if any.</summary>
    public FenceOperation? OpenOperation(NodeId node, Incarnation incarnation)
    {
        FenceOperation? operation = _ledger.OpenOperation(node, incarnation);
        if (Mutants.IsOn(ToleranceMutations, ToleranceMutations.HeldFenceEndsLease))
        {
            foreach (FenceOperation held in _ledger.Deferred)
            {
                operation ??= held.Incarnation == incarnation ? held : null;
            }
        }

        return operation;
    }

    /// <summary>The operation that lets a node in or switches it on, if one is open.</summary>
    public FenceOperation? OpenUnfencing(NodeId node) => _ledger.OpenUnfencing(node);

    /// <summary>
    /// The log indexes at which operations that the cluster opened by itself began to act, as far as the window is not over for
    /// them. By the leader's clock; a new leader counts again, so the window is never shorter than it should be.
    /// </summary>
    public IReadOnlyCollection<ulong> FencesInWindow => _holds.FencesInWindow;

    /// <summary>How many automatic operations may begin within a window, at the cluster's present size.</summary>
    public int FenceLimit => _holds.Limit;

    /// <summary>Whether a node could be fenced now, as far as members have probed the ways to do it.</summary>
    public TargetReadiness ReadinessOf(NodeId node) => _devices.Readiness.Of(node);

    /// <summary>
    /// The members that are up and are not the target, in the order in which an attempt is given to them: those that have found
    /// all paths of the level healthy, those that can't tell yet, those that have found one broken; within each the preferred one
    /// first, then by number.
    /// </summary>
    public IReadOnlyList<NodeRecord> ExecutorsFor(NodeRecord target, FenceLevel level, NodeId preferred) =>
        [.. ExecutorRanking.Of(this, target, level, preferred)];

    /// <summary>The fence devices of the whole cluster, and who they can stop.</summary>
    public FenceTopology Topology => _devices.Topology;

    /// <summary>What members report of the ways to fence a node, ordered by device and reporter.</summary>
    public IEnumerable<PathRecord> PathsTo(NodeId target) => _devices.PathsTo(target);

    /// <summary>
    /// The same for the devices in the members' files, while <see cref="ProbePlan.Applies(ClusterState)"/>. Both return the same
    /// object until a report about the node changes.
    /// </summary>
    public IReadOnlyList<PathRecord> FilePathsTo(NodeId target) => _devices.FilePathsTo(target);

    /// <summary>Grows with every change of a path report. It differs from node to node.</summary>
    public ulong PathsVersion => _devices.PathsVersion;

    /// <summary>All groups, ordered by name.</summary>
    public IReadOnlyCollection<GroupRecord> Groups => _groups.All;

    /// <summary>All services, ordered by name. Do not change them.</summary>
    public IReadOnlyCollection<SavedService> Services => _services.All;

    /// <summary>Finds a group.</summary>
    public GroupRecord? FindGroup(string name) => _groups.Find(name);

    /// <summary>
    /// The highest level to which the cluster could go now: what every node understands that has ever joined, unless an operator
    /// holds the level. One that is away may come back with the same build, so it counts with what it last reported.
    /// </summary>
    public uint CommonFeatureLevel => _features.CommonFeatureLevel;

    /// <summary>
    /// Whether those who stay would lack a majority once a node has left; false when nobody stays. One that is drained, or one of
    /// two, gives its vote up as it goes, if the others' votes suffice by themselves (<see cref="VoterPlan"/>).
    /// </summary>
    public bool WouldLeaveNoQuorum(NodeRecord leaving) => _quorum.WouldLeaveNoQuorum(leaving);

    /// <summary>The fencing drills, and the levels that they proved.</summary>
    public DrillBook Drills => _drills.Book;

    /// <inheritdoc cref="SettingsTable.LongestLeaseBound"/>
    internal TimeSpan LongestLeaseBound => _settings.LongestLeaseBound;

    /// <inheritdoc cref="NodeTable.PeersVersion"/>
    internal ulong PeersVersion => _nodes.PeersVersion;

    /// <inheritdoc cref="AssemblyTable.IsSinceAssembly"/>
    internal bool IsSinceAssembly(NodeId node, Incarnation incarnation) => _assembly.IsSinceAssembly(node, incarnation);

    /// <summary>How many operations in the window count against one more on a node.</summary>
    internal int FencesAgainst(NodeId target) => _holds.CountAgainst(target);

    /// <inheritdoc cref="ReadinessTable.CanCarryOut"/>
    internal bool? CanCarryOut(NodeRecord member, FenceLevel level, NodeId target) =>
        _devices.Readiness.CanCarryOut(member, level, target);

    /// <inheritdoc cref="TrustTable.LacksUnfencing"/>
    internal bool LacksUnfencing(NodeRecord node, DeviceKey device) => _devices.Trust.LacksUnfencing(node, device);

    /// <inheritdoc cref="GroupTable.UnprovenMembers"/>
    internal IEnumerable<(GroupRecord Group, MemberId Member, int ProcessId, ulong ProcessStart)> UnprovenMembers(
        NodeId node,
        Incarnation incarnation) => _groups.UnprovenMembers(node, incarnation);

    /// <inheritdoc cref="GroupTable.IsToBeProven"/>
    internal bool IsToBeProven(NodeRecord node) => _groups.IsToBeProven(node);

    /// <inheritdoc cref="GroupTable.RestartingIn"/>
    internal NodeRecord? RestartingIn(GroupRecord group) => _groups.RestartingIn(group);

    /// <summary>The cuts between nodes that are up to which a side has given way, oldest first. Do not change them.</summary>
    public IEnumerable<MemberCut> Cuts => _cuts.Lasting;

    /// <inheritdoc cref="CutRules.Links"/>
    internal List<CutLink> CutLinks => _cutRules.Links;

    /// <summary>Whether one of <see cref="Cuts"/> refuses this join.</summary>
    public bool IsCutOff(GroupJoin join) => _cuts.RefusalOf(join) is not null;

    /// <inheritdoc cref="CutRules.StallOf"/>
    public GroupStall? StallOf(GroupRecord group) => _cutRules.StallOf(group);

    /// <inheritdoc cref="GroupTable.HasSuspect"/>
    internal bool HasSuspect(GroupRecord group) => _groups.HasSuspect(group);

    /// <inheritdoc cref="GroupGenerations.IsCollecting"/>
    internal bool IsCollecting(GroupRecord group) => _generations.IsCollecting(group);

    /// <inheritdoc cref="FeatureGate.CanReach"/>
    internal bool CanReach(uint level) => _features.CanReach(level);

    /// <inheritdoc cref="FeatureGate.Founders"/>
    internal IEnumerable<ListedNode> Founders() => _features.Founders();

    /// <inheritdoc cref="QuorumRules.WouldLoseQuorum"/>
    internal bool WouldLoseQuorum(NodeRecord target, IReadOnlyList<string>? uncounted = null) =>
        _quorum.WouldLoseQuorum(target, uncounted);

    /// <inheritdoc cref="UnfencingRules.IsOvertaken"/>
    internal bool IsOvertaken(FenceOperation unfencing) => _unfencing.IsOvertaken(unfencing);

    /// <inheritdoc cref="FenceRequests.IsLeftToAnOperator"/>
    internal bool IsLeftToAnOperator(NodeRecord node) => _fenceRequests.IsLeftToAnOperator(node);

    /// <inheritdoc cref="NodeRestarts.WhyNoRestart"/>
    internal RestartRefusal? WhyNoRestart(NodeRecord node, TimeSpan grace) => _restarts.WhyNoRestart(node, grace);
}
