using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Decides which of two voters may continue alone while one is in maintenance: the worker after <see cref="Wait"/> without a
/// fence, and its peer only if the worker has stopped before that (S1, L7).
/// The argument is in docs/internals/membership.md#maintenance-on-one-of-two-nodes.
/// </summary>
internal sealed class PairMaintenance(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, ReadBarriers reads, LeaseGrantor grantor,
    MonotonicTime start) : IDuty
{
    // The engine may stamp a heartbeat slightly ahead of the clock.
    private static readonly TimeSpan s_stampMargin = TimeSpan.FromMilliseconds(1);

    // On the worker: since when its heartbeats have carried the commit of the maintenance, and whether one was answered.
    private (Term Term, NodeId Peer, TimeSpan Wait, MonotonicTime Since, bool IsAnswered)? _notice;

    // On its peer: the worker does not continue alone, unknown to this node, before _currentAt + _window.
    private MonotonicTime _currentAt = start;
    private TimeSpan? _window;
    private (ulong Number, MonotonicTime At, LogIndex? Index)? _read;
    private MonotonicTime _transferAgainAt = MonotonicTime.DistantPast;

    /// <summary>The silence after which the worker continues. Within it, its peer can miss a lease and ask a device.</summary>
    public TimeSpan Wait => TimeSpan.FromTicks(Math.Max(
        PairTurns.Tolerated(settings.Timing).Ticks,
        ((2 * settings.Timing.LeaseBound) + (settings.Values.Quorum.TwoNodeDelay / 2)).Ticks));

    /// <summary>Whether the peer may have the right to continue without this node.</summary>
    public bool MayBeLeftBehind => _window is not null && !Peer.IsNone;

    /// <summary>Whether this node may continue without its peer, once that has been silent for <see cref="Wait"/>.</summary>
    public bool MayLeaveBehind =>
        ((_notice is { IsAnswered: true } && IsNoticeValid) || HasInheritedRight) && state.FindNode(Peer) is { IsSpared: true };

    /// <summary>What the former daemon on this boot has left, if it is of the log that this one has found.</summary>
    public RestartPoint? Inherited { get; set; }

    /// <summary>Whether <see cref="MayLeaveBehind"/> holds for as long as the log on disk keeps its term and its end.</summary>
    public bool HasLastingRight
    {
        get
        {
            // A daemon that has never heard its peer must find no reason to fence it.
            if (!MayLeaveBehind || state.OpenOperation(Peer, state.FindNode(Peer)!.Incarnation) is not null)
            {
                return false;
            }

            if (Mutants.IsOn(state.RestartMutations, RestartMutations.PointBeforeCommit))
            {
                return true;
            }

            // This node has led the term, so nothing more is committed in it once it has stepped down.
            ReplicatedLogStatus status = log.Status;
            return state.AppliedIndex == (status.IsLeader ? status.LastIndex : status.CommitIndex);
        }
    }

    private bool HasInheritedRight =>
        Inherited is { } point && (point.Term, point.CommitIndex, point.Wait) == (log.Status.Term, state.AppliedIndex, Wait);

    private NodeId Peer => settings.Values.Quorum.TwoNode ? log.Configuration.PartnerOf(self) : NodeId.None;

    private bool IsNoticeValid => _notice is { } notice
        && (notice.Term, notice.Peer, notice.Wait) == (log.Status.Term, Peer, Wait)
        && !log.Configuration.IsJoint
        && WorkerFor(Peer, state)?.Id == self;

    /// <summary>The other of two voters, if it does the work during this node's maintenance.</summary>
    public static NodeRecord? WorkerFor(NodeId node, ClusterState state) =>
        state.Settings.Values.Quorum.TwoNode
        && state.FeatureLevel >= FeatureLevels.Intent
        && state.FindNode(node) is { IsMaintained: true }
        && !state.Configuration.HasMajorityInAnyHalf(node)
        && state.FindNode(state.Configuration.PartnerOf(node))
            is { Intent: NodeIntent.Serve, State: NodeLifeState.Up, IsArbiter: false } worker
        && state.OpenOperation(worker.Id, worker.Incarnation) is null
            ? worker
            : null;

    /// <summary>
    /// Whether a node does not fence its peer while that may be running. The peer spares a node in maintenance, which would
    /// therefore win every race.
    /// </summary>
    public static bool Spares(NodeRecord? own, NodeRecord peer, ClusterState state) =>
        own is { IsMaintained: true } && peer.State == NodeLifeState.Up && state.OpenOperation(peer.Id, peer.Incarnation) is null;

    /// <summary>Whether a worker that has stopped by now can't have continued alone.</summary>
    public bool IsInTime(MonotonicTime now)
    {
        if (Mutants.IsOn(state.RestartMutations, RestartMutations.TakeOverLate))
        {
            return true;
        }

        return now < _currentAt + _window;
    }

    /// <summary>An entry of this term was applied.</summary>
    public void Applied(Term term)
    {
        // An entry of an earlier term may have been committed by a worker that is alone.
        if (!NoticeState() && _window is not null && term == log.Status.Term)
        {
            _window = null;
        }
    }

    public void Take(ReadResult result)
    {
        if (_read is { } read && read.Number == result.Context && !result.IsRefused)
        {
            reads.Forget(read.Number);
            _read = read with { Index = result.Index };
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NoticeState();
        if (Peer.IsNone)
        {
            return;
        }

        if (_window is not null)
        {
            StayCurrent(now);
        }
        else if (log.Status.IsInStep)
        {
            _currentAt = now;
        }

        if (grantor.MayGrant(now) && !log.Configuration.IsJoint && log.ConfigurationIndex <= state.AppliedIndex)
        {
            Lead(now);
        }
    }

    /// <returns>Whether this node has a worker.</returns>
    private bool NoticeState()
    {
        _notice = IsNoticeValid ? _notice : null;
        if (WorkerFor(self, state) is null)
        {
            return false;
        }

        TimeSpan window = Wait / settings.Timing.ClockRateBound;
        _window = _window < window ? _window : window;
        return true;
    }

    private void StayCurrent(MonotonicTime now)
    {
        if (_read is { Index: { } index } read && index <= state.AppliedIndex)
        {
            (_currentAt, _read) = (MonotonicTime.Max(_currentAt, read.At), null);
        }

        if (_read is null && now > _currentAt + (settings.Timing.Lease / 2))
        {
            _read = (reads.Add(), now, null);
        }
    }

    private void Lead(MonotonicTime now)
    {
        if (WorkerFor(Peer, state) is not null)
        {
            MonotonicTime since = _notice?.Since ?? now;
            _notice = (log.Status.Term, Peer, Wait, since, log.HeardAt(Peer) > since + s_stampMargin);
        }
        else if (WorkerFor(self, state) is { IsRestarting: false } && grantor.IsGranting(now) && now >= _transferAgainAt
            && state.FindNode(self) is { IsDraining: false })
        {
            _transferAgainAt = now + (4 * settings.Timing.ElectionTimeoutMax);
            log.PassLeadership(Peer, now);
        }
    }
}
