using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>The leader's diagnosis: whether commits have stopped, and which nodes hold up the log.</summary>
internal sealed class CommitWatch(NodeId self, StallTimes times, ClusterState state, DutyLog log, DiskWatch disk)
{
    /// <summary>So that a notice fits into one small datagram.</summary>
    private const int MaxNamedNodes = 32;

    private readonly StallTimer _timer = new();
    private readonly NodeMap<FollowerProgress> _followers = new();
    private LogIndex _commit;

    /// <summary>A new term begins.</summary>
    public void Reset()
    {
        _timer.Stop();
        _followers.Clear();
    }

    public void Forgive(MonotonicTime now)
    {
        _timer.Forgive(now);
        foreach (FollowerProgress follower in _followers.Values)
        {
            follower.Timer.Forgive(now);
        }
    }

    public FollowerProgress Of(NodeId node)
    {
        if (!_followers.TryGetValue(node, out FollowerProgress? follower))
        {
            _followers.Add(node, follower = new FollowerProgress());
        }

        return follower;
    }

    /// <returns>Null while the log advances everywhere.</returns>
    public LogStall? Check(in ReplicatedLogStatus status, MonotonicTime now)
    {
        bool isStopped = HaveCommitsStopped(status, now);
        List<StalledNode>? found = null;
        foreach (NodeId node in log.Configuration.Members)
        {
            LogStallCause? cause = node != self ? CauseAt(node, status, isStopped, now)
                : disk.IsHung(now) ? LogStallCause.LeaderDisk
                : null;

            // Learners do not stop commits, and must not be taken for the reason.
            if (cause is not null && (!isStopped || log.Configuration.IsVoter(node)))
            {
                (found ??= []).Add(new StalledNode(node, cause.Value));
            }
        }

        if (found is null)
        {
            return isStopped ? new LogStall(true, LogStallCause.Unknown, []) : null;
        }

        StalledNode[] nodes = [.. found.OrderBy(node => node.Cause).Take(MaxNamedNodes)];
        bool explains = !isStopped || nodes[0].Cause is not (LogStallCause.Forwarding or LogStallCause.Silent);
        return new LogStall(isStopped, explains ? nodes[0].Cause : LogStallCause.Unknown, nodes);
    }

    private bool HaveCommitsStopped(in ReplicatedLogStatus status, MonotonicTime now)
    {
        if (status.CommitIndex != _commit)
        {
            _commit = status.CommitIndex;
            _timer.Stop();
        }

        if (status.LastIndex > status.CommitIndex)
        {
            _timer.Start(now);
        }

        return _timer.Check(times.Limit, now);
    }

    private LogStallCause? CauseAt(NodeId node, in ReplicatedLogStatus status, bool isStopped, MonotonicTime now)
    {
        FollowerProgress follower = Of(node);
        bool isHeard = now - log.HeardAt(node) < times.Silence;
        if (isHeard && follower.Match < ExpectedOf(node, status))
        {
            follower.Timer.Start(now);
        }
        else
        {
            follower.Timer.Stop();
        }

        // A follower's last progress shows a heartbeat later than the commit that it made; a stall comes with its cause.
        bool lags = follower.Timer.Check(isStopped ? times.Limit / 2 : times.Limit, now);
        StallReport? report = follower.Report(now);
        return report is { IsDiskHung: true } || (lags && follower.HasUnsynced) ? LogStallCause.FollowerDisk
            : lags ? LogStallCause.Replication
            : report is { IsForwardingBlocked: true } ? LogStallCause.Forwarding
            : isStopped && !isHeard && state.FindNode(node) is { State: NodeLifeState.Up } ? LogStallCause.Silent
            : null;
    }

    /// <summary>
    /// What every engine has offered the node: all that is committed, and to a voter the entry that is to be committed next.
    /// Later ones may wait in the leader's queue.
    /// </summary>
    private LogIndex ExpectedOf(NodeId node, in ReplicatedLogStatus status) =>
        !log.Configuration.IsVoter(node) || status.LastIndex == status.CommitIndex ? status.CommitIndex
        : status.BarrierCommitted ? status.CommitIndex.Next
        : status.LastIndex;
}
