using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Evens out the votes among the <see cref="NodeLabels.FailureDomain"/>s, so that quorum outlasts one of them.</summary>
internal static class VoterSpread
{
    /// <summary>
    /// A voter and a learner with as many votes whose exchange narrows the gap between their domains; the widest gap first. Each
    /// exchange lowers the sum of the squares of the domains' votes, so the exchanges come to an end.
    /// </summary>
    /// <param name="voters">All voters.</param>
    /// <param name="learners">The learners that could vote now. They are read only if a voter has a domain.</param>
    /// <param name="leader">It keeps its vote, as arbiters do.</param>
    public static (NodeRecord Voter, NodeRecord Learner)? Next(
        NodeRecord[] voters, IEnumerable<NodeRecord> learners, NodeId leader)
    {
        NodeRecord[] movable = [.. voters.Where(voter => voter.Id != leader && !voter.IsArbiter && DomainOf(voter) is not null)];
        if (movable.Length == 0)
        {
            return null;
        }

        (NodeRecord, NodeRecord)? best = null;
        int widest = 0;
        foreach (NodeRecord learner in learners.Where(each => DomainOf(each) is not null)
            .DistinctBy(each => (DomainOf(each), each.Votes)))
        {
            foreach (NodeRecord voter in movable.Where(each => each.Votes == learner.Votes))
            {
                int gap = VotesBeside(voter) - VotesBeside(learner);
                if (gap > Math.Max(voter.Votes, widest))
                {
                    (best, widest) = ((voter, learner), gap);
                }
            }
        }

        return best;

        int VotesBeside(NodeRecord node) => voters.Where(voter => DomainOf(voter) == DomainOf(node)).Sum(voter => voter.Votes);
    }

    private static string? DomainOf(NodeRecord node) => node.Labels.GetValueOrDefault(NodeLabels.FailureDomain);
}
