using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Whether the cluster keeps its quorum without a node.</summary>
internal sealed class QuorumRules(
    StateContext context, SettingsTable settings, NodeTable nodes, VoterTable voters, FenceLedger ledger)
{
    /// <inheritdoc cref="ClusterState.WouldLeaveNoQuorum"/>
    public bool WouldLeaveNoQuorum(NodeRecord leaving)
    {
        bool Stays(NodeId voter) => VotesWithout(leaving, voter);
        bool givesVoteUp = leaving.IsDraining || settings.Values.Quorum.TwoNode;
        int offered = voters.VotesWhere(voter => voter == leaving.Id
            || (context.FeatureLevel >= FeatureLevels.Intent && nodes.Find(voter) is null or { OffersVote: true }));
        return voters.Configuration.IsVoter(leaving.Id)
            && !voters.Configuration.IsDecidedBy(Stays)
            && !(givesVoteUp && voters.VotesWhere(Stays) > (voters.VotesTotal - offered) / 2)
            && nodes.All.Any(node => IsThereWithout(leaving, node));
    }

    /// <summary>
    /// Whether a majority would be missing without a node: of the votes of nodes that are up and are not to be fenced. Before
    /// <see cref="FeatureLevels.Membership"/> every node counts as a voter with one vote, as it does for older builds.
    /// </summary>
    /// <param name="target">The node.</param>
    /// <param name="uncounted">The names of voters whose votes do not count for a reason that the state does not show.</param>
    public bool WouldLoseQuorum(NodeRecord target, IReadOnlyList<string>? uncounted = null)
    {
        if (context.FeatureLevel < FeatureLevels.Membership)
        {
            return nodes.All.Count(node => IsThereWithout(target, node)) < voters.Majority;
        }

        return voters.Configuration.IsVoter(target.Id)
            && !IsOneOfTwo(target)
            && !voters.Configuration.IsDecidedBy(voter =>
                (VotesWithout(target, voter) || IsFellowSuspect(target, voter))
                && uncounted?.Contains(nodes[voter].Name) != true);
    }

    public bool IsThereWithout(NodeRecord gone, NodeRecord node) =>
        node != gone && node.State == NodeLifeState.Up && ledger.OpenOperation(node.Id, node.Incarnation) is null;

    /// <summary>A suspect node may be dead, so its vote is not counted on.</summary>
    private bool VotesWithout(NodeRecord gone, NodeId voter) =>
        nodes.Find(voter) is { IsSuspect: false } node && IsThereWithout(gone, node);

    /// <summary>
    /// After a cold start, suspect nodes may vote but be unable to join until they are fenced, so each would keep the others from
    /// that. <see cref="QuorumGuard"/> still keeps the leader from switching off a vote that it needs.
    /// </summary>
    private bool IsFellowSuspect(NodeRecord target, NodeId voter) =>
        context.FeatureLevel >= FeatureLevels.Intent
        && target.IsSuspect
        && nodes.Find(voter) is { IsSuspect: true } node
        && IsThereWithout(target, node);

    /// <summary>
    /// In two-node mode the other one goes on alone. Its daemon is there, or this could not have been committed, even if its
    /// former incarnation waits to be fenced itself; only one that is being fenced, or that an operator wants fenced, is not to
    /// be counted on. Nor does it go on without one whose vote is the majority by itself.
    /// </summary>
    private bool IsOneOfTwo(NodeRecord target) =>
        settings.Values.Quorum.TwoNode
        && voters.Configuration is { IsJoint: false, Voters.Length: 2 } pair
        && !pair.HasMajorityInAnyHalf(target.Id)
        && nodes.Find(pair.Voters[0] == target.Id ? pair.Voters[1] : pair.Voters[0]) is { } other
        && ledger.OpenOperation(other.Id, other.Incarnation) is null or { Running: null, IsAskedFor: false };
}
