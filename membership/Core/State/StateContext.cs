using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// What all parts of <see cref="ClusterState"/> share: the entry that is being applied, its events and its outcome. No table can
/// be reached from here.
/// </summary>
internal sealed class StateContext(MembershipMutations mutations, uint understoodLevel)
{
    private uint _ordinal;
    private List<ClusterEvent>? _emitted;

    public MembershipMutations Mutations => mutations;

    public StaleTargets StaleTargets { get; } = new();

    public RestartMutations RestartMutations { get; set; }

    public KernelMutations KernelMutations { get; set; }

    public ForgettingMutations ForgettingMutations { get; set; }

    public ToleranceMutations ToleranceMutations { get; set; }

    public EngineTraits Engine { get; set; } = EngineTraits.Of(ConsensusEngine.BuiltIn);

    /// <summary>The highest feature level that this build understands.</summary>
    public uint UnderstoodLevel => understoodLevel;

    /// <summary>The cluster's level. Change it through <see cref="FeatureGate.SetLevel"/>.</summary>
    public uint FeatureLevel { get; set; } = FeatureLevels.First;

    public bool HasTrust => FeatureLevel >= FeatureLevels.EarnedEvidence;

    /// <summary>The index of the entry that is being applied, or was applied last.</summary>
    public LogIndex Index { get; private set; }

    /// <summary>Wall clock of that entry.</summary>
    public long AtUnixMs { get; set; }

    public Epoch Epoch { get; private set; }

    public Founding Founding { get; private set; }

    public EventLog Events { get; } = new();

    /// <summary>Begins an entry, whose events are appended to <paramref name="events"/>.</summary>
    public void Begin(LogIndex index, List<ClusterEvent> events) => (Index, _ordinal, _emitted) = (index, 0, events);

    /// <summary>This entry changes the set of nodes that are up.</summary>
    public void BeginEpoch() => Epoch = new Epoch(Index.Value);

    public void Restore(LogIndex index, Epoch epoch, Founding founding) => (Index, Epoch, Founding) = (index, epoch, founding);

    /// <summary>Whether a node's newest incarnation is from before the cluster was recovered or restored.</summary>
    public bool IsFromBefore(NodeRecord node) => node.Incarnation.Value <= Founding.Start.Value;

    public void Emit(ClusterEvent clusterEvent)
    {
        clusterEvent.Index = Index.Value;
        clusterEvent.Ordinal = ++_ordinal;
        clusterEvent.AtUnixMs = AtUnixMs;
        clusterEvent.Epoch = Epoch.Value;
        Events.Add(clusterEvent);
        _emitted!.Add(clusterEvent);
    }

    public CommandOutcome Accepted(ulong id = 0) => new(OutcomeCode.Accepted, Index.Value, id, "");

    public CommandOutcome Refused(OutcomeCode code, string detail) => new(code, Index.Value, 0, detail);
}
