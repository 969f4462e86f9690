using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Decides which member asks about a suspect node in which round. Each member derives that from the replicated state and its own
/// clock. A few members take turns, so one that has failed or can't reach the device costs one round and no message.
/// </summary>
internal static class InquiryTurns
{
    /// <summary>After this many rounds they become slow: a node in maintenance may be suspect for days.</summary>
    private const int FastRounds = 30;

    private const int SlowRoundSeconds = 10;
    private const int MaxAskers = 3;

    /// <summary>The round, from 0, after a node has been suspect for so long. A fast round lasts one second.</summary>
    public static long RoundAfter(TimeSpan suspected)
    {
        long seconds = (long)suspected.TotalSeconds;
        return seconds < FastRounds ? seconds : FastRounds + ((seconds - FastRounds) / SlowRoundSeconds);
    }

    public static bool IsAsker(NodeId self, ClusterState state, NodeRecord target, FenceLevel level, NodeId leader, long round)
    {
        List<NodeRecord> present =
            [.. ExecutorRanking.Of(state, target, level, leader).Where(node => !node.IsRestarting).Take(MaxAskers)];
        List<NodeRecord> able = present.FindAll(node => state.CanCarryOut(node, level, target.Id) != false);
        List<NodeRecord> askers = able.Count > 0 ? able : present;
        if (!askers.Exists(node => node.Id == self))
        {
            return false;
        }

        // A member listens for one crash kernel at a time, so nodes that fail together start with different members.
        int earlier = state.Nodes.Count(node => node.IsSuspect && node.SuspectIndex < target.SuspectIndex);
        return askers[(int)((round + earlier) % askers.Count)].Id == self;
    }
}
