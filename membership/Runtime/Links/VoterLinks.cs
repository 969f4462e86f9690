using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>
/// Connects a voter to the other voters. Followers need these links only for an election, but whether they work should be known
/// before there is one. An idle connection wakes no thread. On the loop's thread.
/// </summary>
internal sealed class VoterLinks(NodeId self, Action<NodeId> keepConnected)
{
    private LogIndex _applied;

    /// <summary>
    /// Waits for the join, because a log that is being replayed names former voters. A voter that is not up is not dialled for
    /// the first time, since failing attempts cost CPU time.
    /// </summary>
    public void Observe(ClusterNode node)
    {
        ClusterState state = node.State;
        if (node.Incarnation == Incarnation.None || state.AppliedIndex == _applied)
        {
            return;
        }

        _applied = state.AppliedIndex;
        if (!state.Configuration.IsVoter(self))
        {
            return;
        }

        foreach (NodeId voter in state.Voters)
        {
            if (voter != self && state.FindNode(voter)?.State == NodeLifeState.Up)
            {
                keepConnected(voter);
            }
        }
    }
}
