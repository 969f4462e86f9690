using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// A follower's part: keeps the leader's notice, probes the links that the leader asks about, and reports what the leader can't
/// see. Requests that never reach the leader leave nothing outstanding there.
/// </summary>
internal sealed class StallReporter(NodeId self, StallTimes times, ClusterState state, DutyLog log, DiskWatch disk)
{
    private readonly LinkProber _prober = new(self, times);
    private readonly StallTimer _requests = new();
    private StallNotice? _notice;
    private MonotonicTime _noticeValidUntil = MonotonicTime.DistantPast;
    private bool _hasReported;

    /// <summary>The leader or the term has changed.</summary>
    public void Reset()
    {
        _prober.Reset();
        _requests.Stop();
        (_notice, _hasReported) = (null, false);
    }

    public void Forgive(MonotonicTime now) => _requests.Forgive(now);

    /// <summary>A request of this node was applied here.</summary>
    public void RequestDecided() => _requests.Stop();

    public void Receive(StallNotice notice, MonotonicTime now) => (_notice, _noticeValidUntil) = (notice, now + times.Validity);

    public void Receive(LinkProbeAnswer answer) => _prober.Receive(answer);

    /// <returns>The leader's findings together with this node's own; null if there are none.</returns>
    public LogStall? Check(
        in ReplicatedLogStatus status, bool hasLease, bool hasRequests, MonotonicTime now, List<PeerMessage> messages)
    {
        StallNotice? notice = now < _noticeValidUntil ? _notice : null;
        bool isDiskHung = disk.IsHung(now);
        bool isBlocked = IsForwardingBlocked(status.Leader, hasLease, hasRequests, now, messages);
        uint bytes = notice?.ProbeBytes ?? 0;
        bool hasNews = isDiskHung || isBlocked || bytes > 0;
        if (!status.Leader.IsNone && (hasNews || _hasReported))
        {
            _hasReported = hasNews;
            List<NodeId> reached = bytes > 0 && !disk.IsSlow(now) ? ProbeVoters(status.Leader, bytes, now, messages) : [];
            messages.Add(new StallReport(self, status.Leader, status.Term, isDiskHung, isBlocked, bytes, reached));
        }

        return isDiskHung ? WithOwn(notice?.Stall, LogStallCause.FollowerDisk)
            : isBlocked ? WithOwn(notice?.Stall, LogStallCause.Forwarding)
            : notice?.Stall;
    }

    private LogStall WithOwn(LogStall? stall, LogStallCause cause) =>
        stall is null ? new LogStall(false, cause, [new StalledNode(self, cause)])
        : stall.Nodes.Any(node => node.Node == self) ? stall
        : stall with { Nodes = [.. stall.Nodes, new StalledNode(self, cause)] };

    /// <summary>
    /// The suspicion outlives a request whose caller gives up. It ends when a request is decided, or when a large probe passes:
    /// then whatever holds requests up is not this link.
    /// </summary>
    private bool IsForwardingBlocked(
        NodeId leader, bool hasLease, bool hasRequests, MonotonicTime now, List<PeerMessage> messages)
    {
        bool answersProbes = state.FindNode(leader) is { FeatureLevel: >= FeatureLevels.EarnedEvidence };
        if (!hasLease || !answersProbes || _prober.AnswerOf(leader, LinkProber.LargeProbe, now) is not null)
        {
            _requests.Stop();
            return false;
        }

        if (hasRequests)
        {
            _requests.Start(now);
        }

        if (_requests.HasRunFor(times.Limit / 2, now))
        {
            _prober.Probe(leader, LinkProber.LargeProbe, now, messages);
        }

        return _requests.Check(times.Limit, now);
    }

    private List<NodeId> ProbeVoters(NodeId leader, uint bytes, MonotonicTime now, List<PeerMessage> messages)
    {
        List<NodeId> reached = [];
        foreach (NodeId node in log.Configuration.Members)
        {
            if (node != self && node != leader && log.Configuration.IsVoter(node))
            {
                _prober.Probe(node, bytes, now, messages);
                if (_prober.AnswerOf(node, bytes, now) is { IsDiskSlow: false })
                {
                    reached.Add(node);
                }
            }
        }

        return reached;
    }
}
