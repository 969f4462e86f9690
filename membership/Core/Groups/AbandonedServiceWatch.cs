using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to have a node fenced whose supervisor has ended in the middle of a start or a stop, and is not replaced
/// (L7). Nothing else can release that service, so it counts as a failed stop.
/// </summary>
internal sealed class AbandonedServiceWatch(
    MembershipOptions options, ClusterState state, MemberPenalties penalties, LeaseGrantor grantor) : IDuty
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    // Far longer than a service manager or an upgrade takes to replace a supervisor.
    private static readonly TimeSpan s_minWait = TimeSpan.FromSeconds(60);

    // By the holder's last report: a supervisor that starts on a drained node joins no group, but it does report.
    private SortedDictionary<ulong, (MonotonicTime Since, PenaltyTurn Turn)> _waits = [];
    private MonotonicTime _lookAt = MonotonicTime.DistantPast;

    void IDuty.TenureBegan() => _waits.Clear();

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _waits.Clear();

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _lookAt || state.Services.Count == 0 || state.FeatureLevel < FeatureLevels.Gate || !grantor.IsGranting(now))
        {
            return;
        }

        if (Mutants.IsOn(options.RestartMutations, RestartMutations.KeepAbandonedService))
        {
            return;
        }

        _lookAt = now + s_interval;
        SortedDictionary<ulong, (MonotonicTime Since, PenaltyTurn Turn)> waits = [];
        foreach (SavedService service in state.Services)
        {
            if (host.Stall is not { CommitsStopped: true }
                && state.FindGroup(ServiceNames.GroupOf(service.Name)) is { } group
                && group.Members.FirstOrDefault()?.Member is { } holder
                && LacksSupervisor(holder.Node)
                && service.Reports.FirstOrDefault(each => each.Node == holder.Node.Value) is { } report)
            {
                (MonotonicTime since, PenaltyTurn turn) = waits[report.Version] =
                    _waits.TryGetValue(report.Version, out var known) ? known : (now, new PenaltyTurn());
                if (now - since > s_minWait && turn.TryTake(penalties, now)
                    && now - since > options.ServiceTimeout?.Invoke(state, service.Name))
                {
                    string reason = $"its supervisor has ended during a start or stop of service {service.Name}, and stays away";
                    penalties.Fence(FenceCause.FailedStop, group, holder, reason, now);
                }
            }
        }

        _waits = waits;
    }

    private bool LacksSupervisor(NodeId node) =>
        state.FindGroup(ServiceNames.SupervisorGroup) is { } group
        && !group.MemberMap.HasAnyOn(node)
        && !group.Departed.Any(each => !each.Clean && each.Member.Node == node)
        && state.FindNode(node) is { IsAwaited: false };
}
