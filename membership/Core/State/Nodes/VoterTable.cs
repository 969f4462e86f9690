using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Who votes, as far as it is committed.</content>
public sealed partial class ClusterState
{
    /// <summary>The last committed configuration of the log; before the first, all founders vote.</summary>
    public ClusterConfiguration Configuration { get; private set; } = ClusterConfiguration.Empty;

    /// <summary>The voters, ordered by number; while a change is under way, those that stay or come.</summary>
    public IReadOnlyList<NodeId> Voters => Configuration.Voters;

    /// <summary>What all votes count together.</summary>
    public int VotesTotal => VotesWhere(static _ => true);

    /// <summary>How many votes must agree: more than half. While a change is under way, a majority of the voters before it must agree too.</summary>
    public int VotesNeeded => (VotesTotal / 2) + 1;

    /// <summary>What the votes of nodes that are up count together.</summary>
    public int VotesUp => VotesWhere(node => FindNode(node)?.State == NodeLifeState.Up);

    /// <summary>What a node's vote counts now; 0 for one that has none.</summary>
    public int VotesOf(NodeId node) => Configuration.VotesOf(node);

    private int VotesWhere(Predicate<NodeId> counts)
    {
        int votes = 0;
        for (int i = 0; i < Configuration.Voters.Length; i++)
        {
            votes += counts(Configuration.Voters[i]) ? Configuration.Votes[i] : 0;
        }

        return votes;
    }

    private void ApplyConfiguration(in LogEntry entry)
    {
        bool isSound = ConfigurationCodec.TryDecode(entry.Payload.Span, out ClusterConfiguration configuration);
        Invariant.Check(isSound, "the engine commits no configuration that it can't read");
        Configuration = configuration;
        if (FeatureLevel < FeatureLevels.Membership)
        {
            return;
        }

        // Such an entry carries no wall clock, and people want one: that of the newest event before it.
        _applyingAtUnixMs = Events.Count > 0 ? Events[Events.Count - 1].AtUnixMs : 0;
        VotersChangedEvent changed = new();
        SavedVoters form = SavedForms.Of(configuration);
        changed.Voters.AddRange(form.Voters);
        changed.Votes.AddRange(form.Votes);
        changed.Outgoing.AddRange(form.Outgoing);
        changed.OutgoingVotes.AddRange(form.OutgoingVotes);
        changed.Learners.AddRange(form.Learners);
        Emit(new ClusterEvent { VotersChanged = changed });
    }

    /// <summary>
    /// In two-node mode the other one goes on alone. Its daemon is there, or this could not have been committed, even if its former life waits to be fenced itself; only one that is
    /// being fenced, or that an operator wants fenced, is not to be counted on. Nor does it go on without one whose vote is the majority by itself.
    /// </summary>
    private bool IsOneOfTwo(NodeRecord target) =>
        Settings.Values.Quorum.TwoNode
        && Configuration is { IsJoint: false, Voters.Length: 2 }
        && !Configuration.HasMajorityInAnyHalf(target.Id)
        && FindNode(Configuration.Voters[0] == target.Id ? Configuration.Voters[1] : Configuration.Voters[0]) is { } other
        && OpenOperation(other.Id, other.Incarnation) is null or { Running: null, IsAskedFor: false };

    /// <summary>
    /// Whether those who stay would lack a majority once a node has said farewell; false when nobody stays. One that is drained, or one of two, gives its vote up as it goes, if the
    /// others' votes suffice by themselves (<see cref="VoterPlan"/>).
    /// </summary>
    public bool WouldLeaveNoQuorum(NodeRecord leaving)
    {
        bool Stays(NodeId voter) => FindNode(voter) is { } node && IsThereWithout(leaving, node);
        bool givesVoteUp = leaving.IsDraining || Settings.Values.Quorum.TwoNode;
        return Configuration.IsVoter(leaving.Id)
            && !Configuration.IsDecidedBy(Stays)
            && !(givesVoteUp && VotesWhere(Stays) > (VotesTotal - VotesOf(leaving.Id)) / 2)
            && _nodes.Values.Any(node => IsThereWithout(leaving, node));
    }

    private bool IsThereWithout(NodeRecord gone, NodeRecord node) =>
        node != gone && node.State == NodeLifeState.Up && OpenOperation(node.Id, node.Incarnation) is null;

    /// <summary>
    /// Whether a majority would be missing without a node: of the votes of nodes that are up and are not to be fenced. Before <see cref="FeatureLevels.Membership"/> every
    /// node counts as a voter with one vote, as it does for older builds.
    /// </summary>
    internal bool WouldLoseQuorum(NodeRecord target)
    {
        if (FeatureLevel < FeatureLevels.Membership)
        {
            return _nodes.Values.Count(node => IsThereWithout(target, node)) < Majority;
        }

        return Configuration.IsVoter(target.Id)
            && !IsOneOfTwo(target)
            && !Configuration.IsDecidedBy(voter => FindNode(voter) is { } node && IsThereWithout(target, node));
    }
}
