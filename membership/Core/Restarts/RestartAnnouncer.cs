using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Prepares an orderly restart: commits the announcement, then transfers leadership. An announcement that this process does not
/// want, because it has resumed the incarnation or has called the restart off, is ended as soon as the node has a lease.
/// </summary>
internal sealed class RestartAnnouncer(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, LeaseHolder holder) : IDuty
{
    /// <summary>After so many maximum election timeouts a leader exits anyway, at the cost of an election.</summary>
    private const int TransferTimeouts = 6;

    private TimeSpan _grace;
    private ulong _request;
    private bool _isAnnouncement;
    private string? _refusal;
    private MonotonicTime? _announcedAt;
    private MonotonicTime _ledAt = MonotonicTime.DistantPast;
    private MonotonicTime _transferAgainAt = MonotonicTime.DistantPast;
    private int _transfers;

    /// <summary>Whether a restart is being prepared.</summary>
    private bool IsWanted => _grace > TimeSpan.Zero;

    /// <param name="grace">How long the others are to wait; zero calls the restart off.</param>
    public void Want(TimeSpan grace) => (_grace, _refusal, _announcedAt, _isAnnouncement) = (grace, null, null, false);

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now)
    {
        if (request != _request)
        {
            return;
        }

        _request = 0;
        if (_isAnnouncement)
        {
            (_announcedAt, _refusal) = outcome.Accepted ? (now, null) : ((MonotonicTime?)null, outcome.Detail);
        }
    }

    bool IDuty.IsIdle => !IsWanted;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NodeRecord? own = host.Member;
        Announce(own, now, host.Submit);
        if (Mutants.IsOn(state.RestartMutations, RestartMutations.LeaseThroughGrace) && own is { IsRestarting: true })
        {
            LeaseGrant grant = new(own.Id, own.Id, own.Incarnation, now, own.Incarnation, own.RestartGrace);
            holder.Receive(grant, own.Incarnation, now);
        }
    }

    private void Announce(NodeRecord? own, MonotonicTime now, Func<Command, ulong> submit)
    {
        // One request at a time, so that an end never overtakes its announcement.
        if (own is null || _request != 0)
        {
            return;
        }

        if (IsWanted ? _announcedAt is null && _refusal is null : own.IsRestarting && now < holder.Deadline)
        {
            NodeRestart restart = new()
            {
                Node = self.Value,
                Incarnation = own.Incarnation.Value,
                Resumptions = own.Resumptions,
                GraceMs = (uint)Math.Ceiling(_grace.TotalMilliseconds),
            };
            _isAnnouncement = IsWanted;
            _request = submit(new Command { NodeRestart = restart });
        }
        else if (_announcedAt is not null && log.Status.IsLeader)
        {
            _ledAt = now;
            Transfer(now);
        }
    }

    /// <inheritdoc cref="ClusterNode.RestartProgressAt"/>
    public RestartProgress ProgressAt(MonotonicTime now, NodeRecord? own, TimeSpan grace)
    {
        RestartRefusal? refusal = own is null ? new("this node is no member of the cluster; stop clusterd and start it instead")
            : state.WhyNoRestart(own, IsWanted ? _grace : grace) ?? (_refusal is null ? null : new(_refusal, IsTemporary: true));
        return new RestartProgress(refusal, refusal is null ? WaitsFor(own!, now) : null);
    }

    private string? WaitsFor(NodeRecord own, MonotonicTime now)
    {
        if (now >= holder.Deadline)
        {
            return "a lease, which needs quorum";
        }

        if (!IsWanted)
        {
            return null;
        }

        if (_announcedAt is not { } announcedAt)
        {
            return "a majority to commit the announcement";
        }

        if (state.OpenOperations.FirstOrDefault(each => each.Running?.Executor == own.Id) is { } operation)
        {
            return $"its attempt of fence operation {operation.Id.Value} to end";
        }

        // A leader that grants a later lease has applied the announcement. In two-node mode the peer must have, or it fences.
        bool isKnown = !log.Status.IsLeader && holder.GrantedAsOf > MonotonicTime.Max(announcedAt, _ledAt);
        bool isPair = settings.Values.Quorum.TwoNode && !log.Configuration.PartnerOf(self).IsNone;
        bool isLate = now > announcedAt + (TransferTimeouts * settings.Timing.ElectionTimeoutMax);
        return isKnown || log.Configuration.HasMajorityInAnyHalf(self) || (isLate && !isPair) ? null
            : "another node to lead and to grant it a lease";
    }

    private void Transfer(MonotonicTime now)
    {
        if (now < _transferAgainAt || log.Configuration.HasMajorityInAnyHalf(self))
        {
            return;
        }

        NodeId[] successors =
        [
            .. log.Configuration.Voters.Where(voter => voter != self
                && log.HeardAt(voter) > now - settings.Timing.ElectionTimeoutMin
                && state.FindNode(voter) is { State: NodeLifeState.Up, IsRestarting: false }),
        ];
        if (successors.Length > 0)
        {
            _transferAgainAt = now + (2 * settings.Timing.ElectionTimeoutMax);
            log.PassLeadership(successors[_transfers++ % successors.Length], now);
        }
    }
}
