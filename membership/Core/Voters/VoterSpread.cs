using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Evens out the votes among the <see cref="NodeLabels.FailureDomain"/>s, so that quorum outlasts one of them.</summary>
public static class VoterSpread
{
    /// <summary>The time that a new voter of a large cluster takes for its links, for each node.</summary>
    public static readonly TimeSpan LinkTimePerNode = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// A voter and a learner with as many votes whose exchange narrows the gap between their domains; the widest gap first. Each
    /// exchange lowers the sum of the squares of the domains' votes, so the exchanges come to an end.
    /// </summary>
    /// <param name="voters">All voters.</param>
    /// <param name="learners">The learners that could vote now. They are read only if the voters have domains.</param>
    /// <param name="leader">It keeps its vote, as arbiters do.</param>
    internal static (NodeRecord Voter, NodeRecord Learner)? Next(
        NodeRecord[] voters, IEnumerable<NodeRecord> learners, NodeId leader)
    {
        // A voter without the label may be in the very domain that seems to have too few.
        if (Array.Exists(voters, voter => !voter.IsArbiter && DomainOf(voter) is null))
        {
            return null;
        }

        NodeRecord[] movable = Array.FindAll(voters, voter => voter.Id != leader && !voter.IsArbiter);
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
