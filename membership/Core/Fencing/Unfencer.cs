using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to unfence running members after a fabric device was added or changed, or has lost its reservation. The
/// change itself can't open the operations, because a log entry opens one at most.
/// </summary>
internal sealed class Unfencer(ClusterState state, DutyLog log, LeaseGrantor grantor, AttemptPlanner planner) : IDuty
{
    private readonly LostReservations _lost = new(state);
    private readonly Proposal _proposal = new(log);

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (state.Topology.Devices.Count == 0
            || state.FeatureLevel < FeatureLevels.EarnedEvidence
            || !_proposal.IsDue(now)
            || !grantor.MayGrant(now))
        {
            return;
        }

        _lost.Update();
        foreach (NodeRecord node in state.Nodes)
        {
            string? loss = _lost.ReasonFor(node, now);

            // A member that is not heard is about to be fenced, and an unfencing under way would delay that.
            if ((node.AwaitsUnfencing || loss is not null)
                && state.OpenUnfencing(node.Id) is null
                && state.OpenOperation(node.Id, node.Incarnation) is null
                && planner.IsAlive(node, now, host.Incarnation))
            {
                if (_proposal.Propose(CommandFor(node, loss), now) && loss is not null)
                {
                    _lost.Proposed(node.Id, now);
                }
            }
        }
    }

    private Command CommandFor(NodeRecord node, string? loss) => new()
    {
        RequiredLevel = FeatureLevels.EarnedEvidence,
        FenceOpen = new FenceOpen
        {
            Node = node.Id.Value,
            Incarnation = node.Incarnation.Value,
            Kind = FenceKind.On,
            Requester = FenceOperation.ByCluster,
            Reason = loss
                ?? $"a fabric device was added or changed: {string.Join(", ", state.Topology.UnfencingOf(node))} must unfence it",
        },
    };
}
