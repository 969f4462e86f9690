using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Ends an incarnation: the node is down, or leaves gracefully.</summary>
internal sealed class NodeDepartures(
    StateContext context,
    NodeTable nodes,
    FenceLedger ledger,
    GroupTable groups,
    QuorumRules quorum,
    GroupGenerations generations,
    NodeLifecycle lifecycle,
    NodeJoins nodeJoins,
    FenceRequests fenceRequests,
    FenceGate gate,
    ShutdownRules shutdown)
{
    public CommandOutcome Down(NodeDown down)
    {
        if (nodes.Find(new NodeId(down.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(down.Node);
        }

        if (down.BetweenPods && context.FeatureLevel >= FeatureLevels.Rollouts)
        {
            if (node.Incarnation.Value != down.Incarnation || !AwaitsNextPod(node))
            {
                return context.Refused(OutcomeCode.Stale, $"{node.Name} is not waiting for its daemon's next pod");
            }

            lifecycle.BeginForMissingPod(node);
        }
        else if (node.Incarnation.Value != down.Incarnation || node.State != NodeLifeState.Up)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {down.Incarnation} of {node.Name} is no longer up");
        }

        if (context.FeatureLevel >= FeatureLevels.Tolerance)
        {
            node.LeaseExpiredFor = TimeSpan.FromMilliseconds(down.LeaseExpiredMs);
        }

        NodeJoin? successor = node.Successor;
        FenceConfirm? confirmation = node.Confirmation;
        bool isLate = shutdown.IsLate(node);
        node.StrandedIndex = isLate ? node.StrandedIndex : 0;
        string reason = isLate ? "not seen since the cluster was shut down" : down.Reason;
        lifecycle.MarkDown(node, successor is null ? reason : "its machine has rebooted", down.SilentMs);
        ReleaseOnExpiredLease(node);
        if (Mutants.IsOn(context.RestartMutations, RestartMutations.GraceEndIsEvidence) && node.RestartIndex != 0)
        {
            node.Evidence = Evidence.ObservedOff;
            generations.ClearDepartedOf(node);
        }

        if (successor is not null && nodeJoins.Join(successor) is { Accepted: true } joined)
        {
            return joined;
        }

        if (confirmation is not null)
        {
            fenceRequests.Confirm(confirmation);
        }

        bool isProven = confirmation is not null && !groups.AnybodyWaitsFor(node);
        if (isProven || ledger.OpenOperation(node.Id, node.Incarnation) is not null)
        {
            return context.Accepted();
        }

        bool needsOperator = gate.Judge(FenceCause.Silence, node).Hold == HoldCause.Maintenance;
        if (node.IsArbiter && node.Incarnation.Value > context.Founding.Start.Value)
        {
            // Nothing can be in flight of one that never held anything, and its lease is over, or the leader would not have
            // proposed this (S2). Of an incarnation from before the cluster was recovered or restored nobody knows that: groups
            // wait for it, and may demand more.
            lifecycle.MarkFenced(node, Evidence.LeaseExpired, default, "");
        }
        else if (!needsOperator && !isLate)
        {
            FenceKind kind = down.FenceKind == FenceKind.Reboot ? FenceKind.Reboot : FenceKind.Off;
            ledger.Open(node, kind, down.Reason, FenceOperation.ByCluster, "");
        }

        return context.Accepted();
    }

    /// <summary>A node may have gone down below the feature level from which its expired lease is evidence.</summary>
    public void Follow(Command accepted)
    {
        if (accepted.FeatureRaise is null)
        {
            return;
        }

        foreach (NodeRecord node in nodes.All.Where(each => each.State == NodeLifeState.Down))
        {
            ReleaseOnExpiredLease(node);
        }
    }

    public CommandOutcome Leave(NodeLeave leave)
    {
        if (nodes.Find(new NodeId(leave.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(leave.Node);
        }

        if (node.Incarnation.Value != leave.Incarnation || node.State != NodeLifeState.Up)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {leave.Incarnation} of {node.Name} is no longer up");
        }

        foreach ((GroupRecord group, MemberId member, _, _) in groups.UnprovenMembers(node.Id, node.Incarnation))
        {
            if (Mutants.IsOn(context.Mutations, MembershipMutations.LeaveBeforeGroups))
            {
                break;
            }

            string remedy = group.IsService ? "drain the node"
                : group.IsKernelHeld ? $"unmount what uses lock space '{group.KernelLockSpace}'"
                : "stop the lock managers";
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't leave: member {member.Value} is still in group {group.Name}; {remedy} first");
        }

        if (ledger.OpenOperation(node.Id, node.Incarnation) is { } operation)
        {
            return context.Refused(
                OutcomeCode.WrongState, $"{node.Name} can't leave: fence operation {operation.Id.Value} is open for it");
        }

        if (leave.KeepQuorum && context.FeatureLevel >= FeatureLevels.KeepQuorum && quorum.WouldLeaveNoQuorum(node))
        {
            return context.Refused(
                OutcomeCode.WouldLoseQuorum, $"{node.Name} can't leave: the remaining nodes would lose quorum without its vote");
        }

        lifecycle.MarkLeft(node);
        shutdown.Left(node, leave);
        return context.Accepted();
    }

    /// <summary>
    /// Lets the groups go on that accept an expired lease: no leader proposes <see cref="NodeDown"/> before that (S2). The node
    /// does not count as fenced by it, so its fencing goes on and other groups wait. Of an incarnation from before a recovery
    /// or restore the leader knows no lease: the former cluster may still grant it.
    /// </summary>
    private void ReleaseOnExpiredLease(NodeRecord node)
    {
        if (context.FeatureLevel < FeatureLevels.Tolerance || context.IsFromBefore(node))
        {
            return;
        }

        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.AwaitFenceDespiteLease))
        {
            return;
        }

        if (groups.UnprovenMembers(node.Id, node.Incarnation).Any(each => each.Group.AcceptsExpiredLease))
        {
            node.IsReleasedByLease = true;
            generations.ClearDepartedOf(node, Evidence.LeaseExpired);
        }

        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.LeaseClearsEveryGroup))
        {
            generations.ClearDepartedOf(node, Evidence.ObservedOff);
        }
    }

    /// <summary>A machine that an operator has confirmed as stopped must not be powered on by a fence.</summary>
    private bool AwaitsNextPod(NodeRecord node)
    {
        bool isBetweenPods = node.IsBetweenPods;
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.FenceAnyLeftWorker))
        {
            isBetweenPods = node.State == NodeLifeState.Left;
        }

        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.IgnoreMissingPod))
        {
            isBetweenPods = false;
        }

        return isBetweenPods && !context.IsFromBefore(node)
            && !ledger.All.Any(each => each.Node == node.Id && each.Incarnation == node.Incarnation && each.Release is not null);
    }
}
