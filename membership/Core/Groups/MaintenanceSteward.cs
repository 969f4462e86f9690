using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Confirms this node's pending maintenance once its silence would block only its own locks (L7): its lock summaries are
/// committed and, as one of two nodes, its peer can continue without its vote.
/// </summary>
internal sealed class MaintenanceSteward(ClusterState state, MemberWatch members, DutyLog log) : IDuty
{
    // A member that still runs after this time, and has sent no summary, publishes none.
    private static readonly TimeSpan s_publishing = TimeSpan.FromSeconds(1);

    // An announced summary may wait for an election. It never comes if a user appears that would not survive a hand-over.
    private static readonly TimeSpan s_announced = TimeSpan.FromSeconds(10);

    // The summary of a member that has ended is committed after 3 s, if it has left one.
    private static readonly TimeSpan s_finalSummary = TimeSpan.FromSeconds(4);

    private MonotonicTime? _since;
    private MonotonicTime? _departedAt;
    private (Term Term, MonotonicTime Since)? _following;
    private ulong _newest;
    private ulong _request;

    bool IDuty.IsIdle => _since is null;

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => (_since, _departedAt) = (null, null);

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now) =>
        _request = request == _request ? 0 : _request;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (host.Member is not { IsMaintenancePending: true } own || !host.IsQuorate(now))
        {
            (_since, _departedAt, _following) = (null, null, null);
            return;
        }

        QuorumPolicy quorum = state.Settings.Values.Quorum;
        bool areVotesChanging =
            (quorum.TwoNode && state.Configuration.IsJoint) || SecondVote.IsComing(quorum, state.Configuration, state.Nodes);
        _following = _following?.Term == log.Status.Term && !areVotesChanging ? _following : (log.Status.Term, now);
        if (AreGroupsReady(own, now) && _request == 0 && !host.HasRequests && !areVotesChanging
            && !OwesVote(own, host.LeaderSpokeAt))
        {
            NodeConfigure confirmed =
                new() { Node = own.Id.Value, Who = FenceOperation.ByCluster, Maintenance = true, BasedOn = own.Version };
            _request = host.Submit(new Command { NodeConfigure = confirmed });
        }
    }

    private bool AreGroupsReady(NodeRecord own, MonotonicTime now)
    {
        GroupRecord[] groups = [.. state.Groups.Where(group => SummaryRules.IsNeededOf(own, group))];
        bool hasDeparted = groups.SelectMany(group => group.Departed)
            .Any(gone => gone.Member.Node == own.Id && gone is { Clean: false, Summary.Length: 0 });
        _departedAt = hasDeparted ? _departedAt ?? now : null;
        GroupMemberRecord[] local = [.. groups.SelectMany(group => group.Members).Where(each => each.Member.Node == own.Id)];
        ulong newest = local.Select(each => each.Member.Id.Value).DefaultIfEmpty().Max();

        // A successor can't recover, and so can't publish, before that summary is committed.
        bool awaitsFinal = now < _departedAt + s_finalSummary;
        MonotonicTime since = newest == _newest && !awaitsFinal ? _since ?? now : now;
        (_since, _newest) = (since, newest);
        return !awaitsFinal && local.All(each => each.Summary.Length > 0 || PublishesNone(each, since, now));
    }

    private bool PublishesNone(GroupMemberRecord member, MonotonicTime since, MonotonicTime now)
    {
        MonotonicTime due = since + (member.HasAnnouncedSummary ? s_announced : s_publishing);
        return (member.Health is null && now > due) || members.HasReported(member.Member.Id, due);
    }

    /// <summary>A drained node gives its vote up. Any other must have answered heartbeats of its worker.</summary>
    private bool OwesVote(NodeRecord own, MonotonicTime leaderSpokeAt) =>
        PairMaintenance.WorkerFor(own.Id, state) is not null
        && (own.IsDraining || leaderSpokeAt < _following?.Since + state.Settings.Values.Timing.ElectionTimeoutMax);
}
