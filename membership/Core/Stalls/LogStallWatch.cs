using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The duty that keeps a stall of the replicated log from being silent (L4). Heartbeats and leases are small datagrams that wait
/// for no disk, so they go on when entries do not. It sends and changes nothing before something has waited for seconds.
/// </summary>
internal sealed class LogStallWatch : IDuty
{
    private readonly NodeId _self;
    private readonly DutyLog _log;
    private readonly StallTimes _times;
    private readonly MembershipMutations _mutations;
    private readonly CommitWatch _commits;
    private readonly StallStepDown _stepDown;
    private readonly StallReporter _reporter;
    private (Term Term, NodeId Leader) _tenure;
    private MonotonicTime _checkAt = MonotonicTime.DistantPast;

    public LogStallWatch(NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, MembershipMutations mutations)
    {
        (_self, _log, _times, _mutations) = (self, log, new StallTimes(settings), mutations);
        Disk = new DiskWatch(_times);
        _commits = new CommitWatch(self, _times, state, log, Disk);
        _stepDown = new StallStepDown(self, _times, log, _commits);
        _reporter = new StallReporter(self, _times, state, log, Disk);
    }

    public DiskWatch Disk { get; }

    /// <summary>The stall as of the last check; the same object for as long as nothing about it changes.</summary>
    public LogStall? Current { get; private set; }

    /// <inheritdoc cref="StallStepDown.IsStandingBack"/>
    public bool IsStandingBack(MonotonicTime now) => _stepDown.IsStandingBack(now);

    /// <summary>On the leader: whether a follower has received entries, and its disk has not yet reached that index.</summary>
    public bool IsStillSyncing(NodeId node, LogIndex index) => _commits.Of(node) is { HasUnsynced: true } at && at.Match < index;

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now) => _reporter.RequestDecided();

    void IDuty.Paused(TimeSpan gap, MonotonicTime now)
    {
        Disk.Forgive(now);
        _commits.Forgive(now);
        _reporter.Forgive(now);
    }

    /// <summary>Looks at a message for the engine.</summary>
    public void Observe(in RaftMessage message)
    {
        if (message.Kind is RaftMessageKind.HeartbeatResponse or RaftMessageKind.SnapshotResponse
            && _tenure == (message.Term, _self))
        {
            _commits.Of(message.From).Answered(message);
        }
    }

    public void Receive(MembershipMessage message, MonotonicTime now, List<PeerMessage> messages)
    {
        switch (message)
        {
            case StallNotice notice when _tenure == (notice.Term, notice.From):
                _reporter.Receive(notice, now);
                break;
            case StallReport report when _tenure == (report.Term, _self):
                _commits.Of(report.From).Reported(report, now + _times.Validity);
                break;
            case LinkProbe probe:
                messages.Add(new LinkProbeAnswer(_self, probe.From, probe.Stamp, (uint)probe.Padding.Length, Disk.IsSlow(now)));
                break;
            case LinkProbeAnswer answer:
                _reporter.Receive(answer);
                break;
            default:
                break;
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _checkAt)
        {
            return;
        }

        _checkAt = now + _times.Interval;
        ReplicatedLogStatus status = _log.Status;
        if (_tenure != (status.Term, status.Leader))
        {
            (_tenure, Current) = ((status.Term, status.Leader), null);
            _commits.Reset();
            _reporter.Reset();
        }

        LogStall? found = status.IsLeader
            ? Lead(status, now, host.Effects.StallMessages)
            : _reporter.Check(status, now < host.LeaseDeadline, host.HasRequests, now, host.Effects.StallMessages);
        if (Mutants.IsOn(_mutations, MembershipMutations.HideStalls))
        {
            found = null;
        }

        Current = found == Current ? Current : found;
    }

    private LogStall? Lead(in ReplicatedLogStatus status, MonotonicTime now, List<PeerMessage> messages)
    {
        LogStall? stall = _commits.Check(status, now);
        if (stall is null && Current is null)
        {
            return null;
        }

        uint bytes = stall is null ? 0 : _stepDown.Tick(stall, status.CommitIndex, now);
        foreach (NodeId node in _log.Configuration.Members)
        {
            if (node != _self && now - _log.HeardAt(node) < _times.Silence)
            {
                messages.Add(new StallNotice(_self, node, status.Term, stall, _log.Configuration.IsVoter(node) ? bytes : 0));
            }
        }

        return stall;
    }
}
