using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Times the incarnations that follow an automatic reboot, and reports those that last (<see cref="RebootLoops"/>). Every daemon
/// keeps the time, so that a new leader need not start again.
/// </summary>
internal sealed class StabilityWatch(ClusterState state, DutyLog log, LeaseGrantor grantor) : IDuty
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Proposal _proposal = new(log);
    private readonly SortedDictionary<NodeId, (Incarnation Incarnation, MonotonicTime Since)> _seen = [];
    private MonotonicTime _nextAt = MonotonicTime.DistantPast;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _nextAt)
        {
            return;
        }

        _nextAt = now + s_interval;
        foreach (NodeRecord node in state.Nodes)
        {
            if (node.FencesInARow == 0 || node.State != NodeLifeState.Up)
            {
                _seen.Remove(node.Id);
            }
            else if (!_seen.TryGetValue(node.Id, out var seen) || seen.Incarnation != node.Incarnation)
            {
                _seen[node.Id] = (node.Incarnation, now);
            }
            else if (now >= seen.Since + state.Settings.Values.Fencing.StableAfter && !node.IsSuspect && grantor.MayGrant(now))
            {
                NodeStable stable = new() { Node = node.Id.Value, Incarnation = node.Incarnation.Value };
                _proposal.Propose(new Command { RequiredLevel = FeatureLevels.Tolerance, NodeStable = stable }, now);
            }
        }
    }
}
