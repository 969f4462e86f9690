using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Keeps a leader from having its own majority switched off. A node that is down may well vote: its daemon was started anew and waits for proof about
/// its former life. Were all such nodes switched off at once, nobody could record the evidence or switch them on again.
/// </summary>
internal sealed class QuorumGuard(DutyLog log, SettingsInForce settings, ClusterState state, LogStallWatch stalls)
{
    private readonly SortedDictionary<NodeId, MonotonicTime> _atWork = [];

    /// <summary>An attempt to switch this node off is proposed or at work: what it answered until now does not count.</summary>
    public void MarkAtWork(NodeId node, MonotonicTime now) => _atWork[node] = now;

    /// <summary>
    /// Whether a majority of votes answers this leader without the target's. While the leader is confirmed and nothing is at work, that is so for every
    /// target that does not answer: a dead node is never kept waiting. For one that answers, nodes that were taken off the list do not count, this leader's own neither: who removed
    /// them is about to switch them off. Nor does a voter whose disk has not stored the operation: it could commit no result.
    /// </summary>
    public bool Allows(NodeId target, MonotonicTime now, OperationId operation = default)
    {
        bool costsNothing = !Answers(target, now);
        return !log.Configuration.IsVoter(target)
            || log.Configuration.IsDecidedBy(voter => voter != target && Runs(voter, now) && (costsNothing || Stays(voter)));

        bool Stays(NodeId voter) => state.FindNode(voter) is not null
            && !(voter == log.Status.Leader ? stalls.Disk.IsLate(now) : stalls.IsStillSyncing(voter, new(operation.Value)));
    }

    /// <summary>Whether a node answers this leader now, and nothing that was begun is about to switch it off, or has just done so.</summary>
    /// <remarks>An engine that reads the clock itself can report a time after <paramref name="now"/>, which must not undo a mark.</remarks>
    public bool Runs(NodeId node, MonotonicTime now) =>
        Answers(node, now)
        && MonotonicTime.Min(log.HeardAt(node), now) > _atWork.GetValueOrDefault(node, MonotonicTime.DistantPast);

    private bool Answers(NodeId node, MonotonicTime now) => log.HeardAt(node) > now - settings.Timing.ElectionTimeoutMin;
}
