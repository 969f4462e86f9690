using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to set aside the members of a suspect node that have published lock summaries, so that only their own
/// locks wait for it (L6). Planned work comes with short silences, so a restart has its grace and maintenance the tolerance.
/// </summary>
internal sealed class SetAsideWatch(ClusterState state, SettingsInForce settings, DutyLog log, LeaseGrantor grantor) : IDuty
{
    private readonly Proposal _proposal = new(log);

    // By the log index of the suspicion.
    private readonly SortedDictionary<ulong, MonotonicTime> _since = [];

    bool IDuty.IsIdle => _since.Count == 0;

    void IDuty.TenureBegan() => _since.Clear();

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _since.Clear();

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (!grantor.IsGranting(now))
        {
            _since.Clear();
            return;
        }

        bool isAnySilent = false;
        foreach (NodeRecord node in state.Nodes)
        {
            if (node.IsSuspect && HoldsUpGroup(node))
            {
                isAnySilent = true;
                Watch(node, now);
            }
        }

        if (!isAnySilent)
        {
            _since.Clear();
        }
    }

    private bool HoldsUpGroup(NodeRecord node) =>
        state.Groups.Any(group => SummaryRules.CanSetAside(node, group, state.FeatureLevel));

    private void Watch(NodeRecord node, MonotonicTime now)
    {
        _ = _since.TryAdd(node.SuspectIndex, now);
        TimeSpan waited = now - _since[node.SuspectIndex];
        if ((!node.IsMaintained || waited > settings.Timing.Tolerance)
            && (!node.IsRestarting || waited > node.RestartGrace)
            && _proposal.IsDue(now))
        {
            GroupSetAside aside = new() { Node = node.Id.Value, SuspectIndex = node.SuspectIndex };
            _proposal.Propose(new Command { RequiredLevel = FeatureLevels.Summaries, GroupSetAside = aside }, now);
        }
    }
}
