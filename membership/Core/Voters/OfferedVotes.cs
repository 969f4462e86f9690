using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Decides which drained nodes lose their votes when they have left and no learner takes their seats. Such a node may only be
/// rebooting, and without a vote it could not help by coming back. So it loses its vote only if the rest then survives any one
/// failure, or would otherwise have no majority.
/// </summary>
internal static class OfferedVotes
{
    /// <summary>At older levels the state refuses a second leave until the first node has lost its vote.</summary>
    public static bool AreAllTaken(ClusterState state)
    {
        if (Mutants.IsOn(state.RestartMutations, RestartMutations.TakeRebootingVote))
        {
            return true;
        }

        return state.FeatureLevel < FeatureLevels.Intent;
    }

    /// <summary>The voters to demote: the silent ones first, and then those that left first, which may be exiting.</summary>
    public static NodeId[] ToTake(ClusterState state, ClusterConfiguration inForce, Predicate<NodeId> answers)
    {
        if (!inForce.Voters.Any(Offers))
        {
            return [];
        }

        NodeId[] offered =
        [
            .. inForce.Voters.Where(Offers).OrderBy(voter => answers(voter))
                .ThenBy(voter => state.FindNode(voter)!.ChangedAtUnixMs),
        ];
        int[] staying = [.. inForce.Voters.Where(state.Shutdown.Stays).Select(inForce.VotesOf)];
        int total = inForce.Votes.Sum();
        if (2 * (staying.Sum() - staying.DefaultIfEmpty().Max()) > total - offered.Sum(inForce.VotesOf))
        {
            return offered;
        }

        for (int count = 0; count <= offered.Length; count++)
        {
            if (2 * staying.Sum() > total - offered.Take(count).Sum(inForce.VotesOf))
            {
                return offered[..count];
            }
        }

        return [];

        bool Offers(NodeId voter) => state.FindNode(voter) is { OffersVote: true };
    }
}
