using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>An operator withdraws a fence that has stopped nothing.</summary>
/// <remarks>
/// A cancellation is no evidence, so it frees nothing (S3). It has two steps. The request keeps further attempts from starting,
/// and the operation stays open, so that its target gets no lease and can't join. The leader's <see cref="CancelWatch"/> closes
/// it once no order can still take effect. An attempt that succeeds meanwhile voids the request.
/// <para>
/// A target that was declared down stays down until it joins, and proves then that its lock holders have ended. Its services
/// are held by its machine, so they stay with it.
/// </para>
/// </remarks>
internal sealed class FenceCancellations(
    StateContext context, NodeTable nodes, FenceLedger ledger, GroupTable groups, GroupGenerations generations)
{
    public CommandOutcome Cancel(FenceCancel cancel)
    {
        if (ledger.Find(new OperationId(cancel.Operation)) is not { } operation)
        {
            return context.Refused(
                OutcomeCode.NotFound, $"there is no fence operation {cancel.Operation}; 'clusterctl fence history' lists them");
        }

        if (cancel.IsSettled)
        {
            return Settle(operation, cancel.Attempts);
        }

        if (cancel.Who.Length == 0)
        {
            return context.Refused(OutcomeCode.Malformed, $"cancelling operation {cancel.Operation} needs the requester's name");
        }

        if (operation.Phase == FencePhase.Closed && nodes.Find(operation.Node) is { } node
            && ledger.OpenOperation(node.Id, node.Incarnation) is { } newer)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"operation {cancel.Operation} has ended, but operation {newer.Id.Value} is open for {node.Name}");
        }

        if (operation is { IsCancelled: true } or { Result: "superseded", Evidence: Evidence.None })
        {
            return context.Accepted(operation.Id.Value);
        }

        if (WhyNot(operation) is { } why)
        {
            return context.Refused(OutcomeCode.WrongState, $"operation {cancel.Operation} can't be cancelled: {why}");
        }

        (operation.CancelledBy, operation.CancelReason) = (cancel.Who, cancel.Reason);
        return context.Accepted(operation.Id.Value);
    }

    /// <summary>Whether a node is down and not proven stopped, because its fence was cancelled.</summary>
    public bool IsExpectedBack(NodeRecord node) =>
        node.State == NodeLifeState.Down && ledger.Of(node).Any(each => each.Result == FenceOperation.Cancelled);

    /// <summary>The claims that a join takes over. Only the same boot of the machine knows what still runs.</summary>
    public List<(GroupRecord Service, GroupMember Holder)> ClaimsKeptBy(NodeRecord node, NodeJoin join) =>
        node.BootId.Length == 0 || node.BootId != join.BootId || !IsExpectedBack(node) ? [] :
        [
            .. from service in groups.Of(node.Id)
               where service.IsService
               from gone in service.Departed
               where !gone.Clean && gone.Member.Node == node.Id
               select (service, gone.Member),
        ];

    /// <summary>Follows the join in the same log entry, so that no other node can claim the service in between.</summary>
    public void KeepClaim(GroupRecord service, GroupMember holder, NodeRecord node)
    {
        Invariant.Check(service.Phase == GroupPhase.Empty, "a join ends the claims of the former incarnation");
        GroupMember kept = holder with { Incarnation = node.Incarnation };
        service.MemberMap.Add(kept.Id, new GroupMemberRecord(kept, 0, 0, 0) { Kind = ServiceNames.HolderKind });
        generations.Stop(service, [], $"{node.Name} keeps the service");
        generations.TryStart(service, wasEmpty: true);
    }

    private CommandOutcome Settle(FenceOperation operation, uint attempts)
    {
        if (operation is not { IsCancelled: true, Phase: FencePhase.SeekingEvidence, Running: null }
            || operation.Attempts.Count != attempts)
        {
            return context.Refused(OutcomeCode.Stale, $"operation {operation.Id.Value} changed before it could be closed");
        }

        // The target may have been declared down since the request.
        if (WhyStranded(nodes[operation.Node]) is null)
        {
            ledger.Close(operation, FenceOperation.Cancelled);
        }
        else
        {
            operation.VoidCancellation();
        }

        return context.Accepted(operation.Id.Value);
    }

    private string? WhyNot(FenceOperation operation) => operation switch
    {
        { Kind: FenceKind.On } => $"it unfences {operation.NodeName}, and stops nothing",
        { Evidence: not Evidence.None } => $"{operation.NodeName} is already fenced",
        { Phase: FencePhase.Closed } => $"it has ended as {operation.Result}",
        { IsDeferred: true } =>
            $"it is held back and has no effect on {operation.NodeName}, and would be requested again while its cause lasts. "
                + $"To keep it from beginning, put {operation.NodeName} into maintenance",
        { IsAskedFor: false } =>
            $"{operation.NodeName} is down, and the cluster needs evidence that it is stopped. The operation ends when the node "
                + "joins again, or when you confirm that it is off",
        _ => WhyStranded(nodes[operation.Node]),
    };

    /// <summary>Why a node could not join without the fence, so that a cancellation would only prolong the wait.</summary>
    private string? WhyStranded(NodeRecord node)
    {
        if (node.State == NodeLifeState.Up)
        {
            return null;
        }

        foreach ((GroupRecord group, _, _, _) in groups.UnprovenMembers(node.Id, node.Incarnation))
        {
            if (group is { IsKernelHeld: true, IsService: false })
            {
                return $"{node.Name} is down, and its kernel may hold locks of '{group.KernelLockSpace}'; reboot the machine";
            }

            if (group.RequiredEvidence > Evidence.ProcessExited)
            {
                return $"{node.Name} is down, and group {group.Name} requires {Words.Of(group.RequiredEvidence)}; "
                    + "repair its fence device";
            }
        }

        return null;
    }
}
