using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The fences that a service or a lock space wants of a node whose daemon answers (L8). One that the gate holds is
/// <see cref="FenceOperation.IsDeferred"/>. It is judged again with each request, so it never begins on old findings.
/// </summary>
internal sealed class RunningFences(
    StateContext context, NodeTable nodes, FenceLedger ledger, FenceHolds holds, GroupTable groups, FenceGate gate)
{
    public CommandOutcome Request(FenceCause cause, NodeRecord node, FenceOpen open)
    {
        if (ledger.OpenOperation(node.Id, node.Incarnation) is { } begun)
        {
            return context.Accepted(begun.Id.Value);
        }

        GateVerdict verdict = gate.Judge(cause, node, groups.Find(open.Group), GateObservations.Of(open));
        if (node.State != NodeLifeState.Up || (verdict.Hold != HoldCause.None && !Lasts(cause, node, open.Group)))
        {
            return context.Refused(OutcomeCode.Stale, $"{node.Name} is not fenced: the cause has ended");
        }

        FenceOperation operation = Find(cause, node, open.Group)
            ?? ledger.Open(node, open.Kind, open.Reason, open.Requester, "", isDeferred: true);
        (operation.NamedCause, operation.Group, operation.RequestedIndex) = (cause, open.Group, context.Index.Value);
        if (verdict.Hold == HoldCause.None)
        {
            Begin(operation, "", "the limit no longer applies");
        }
        else if (verdict.Hold != operation.Hold)
        {
            holds.HoldBack(operation, verdict);
        }

        return context.Accepted(operation.Id.Value);
    }

    /// <summary>Null unless an operator overrides a deferred operation. It then goes on as their own request would.</summary>
    public CommandOutcome? Override(FenceOverride wish)
    {
        if (ledger.FindDeferred(wish.Operation) is not { } operation)
        {
            return null;
        }

        if (holds.RefuseOverride(operation, wish, gate.Judge(FenceCause.Operator, nodes[operation.Node]).Hold) is { } refusal)
        {
            return refusal;
        }

        (operation.OverriddenBy, operation.OverrideReason, operation.IsWindowWaived) = (wish.Who, wish.Reason, true);
        Begin(operation, wish.Who, wish.Reason);
        return context.Accepted(operation.Id.Value);
    }

    /// <summary>Null unless the leader ends a deferred operation that is no longer requested.</summary>
    public CommandOutcome? Withdraw(FenceHold hold)
    {
        if (!hold.Released || ledger.FindDeferred(hold.Operation) is not { } operation)
        {
            return null;
        }

        ledger.Close(operation, "superseded");
        return context.Accepted(operation.Id.Value);
    }

    /// <summary>The holder of a service reports that no stop fails.</summary>
    public void Unblocked(NodeRecord node, GroupRecord service)
    {
        if (Find(FenceCause.FailedStop, node, service.Name) is { } operation)
        {
            ledger.Close(operation, "superseded");
        }
    }

    /// <summary>Closes the deferred operations that the last command has made needless.</summary>
    public void Follow()
    {
        if (ledger.Deferred.Count == 0)
        {
            return;
        }

        foreach (FenceOperation operation in ledger.Deferred.ToArray())
        {
            if (!nodes.IsStillUp(operation.Node, operation.Incarnation)
                || ledger.OpenOperation(operation.Node, operation.Incarnation) is not null
                || !Lasts(operation.Cause, nodes[operation.Node], operation.Group))
            {
                ledger.Close(operation, "superseded");
            }
        }
    }

    private FenceOperation? Find(FenceCause cause, NodeRecord node, string group) =>
        ledger.Deferred.FirstOrDefault(each => each.Node == node.Id && each.Cause == cause && each.Group == group);

    private void Begin(FenceOperation operation, string who, string reason)
    {
        NodeRecord node = nodes[operation.Node];
        if (operation.Hold != HoldCause.None)
        {
            holds.Release(operation, who, reason);
        }

        ledger.Activate(operation);
        holds.CountInWindow(operation);
        operation.IsAskedFor = true;
        ledger.SupersedeUnfencing(node);

        // One hung process or stalled disk strikes several groups, which must not each cost a machine of their own.
        foreach (GroupRecord group in groups.All)
        {
            if (group.Name == operation.Group || Lasts(operation.Cause, node, group.Name))
            {
                group.FencedIncarnation = node.Incarnation;
            }
        }
    }

    /// <summary>Whether the node may still be at fault in the group, as far as the state shows.</summary>
    private bool Lasts(FenceCause cause, NodeRecord node, string name)
    {
        if (groups.Find(name) is not { } group)
        {
            return name.Length == 0;
        }

        return cause switch
        {
            FenceCause.LateMember => group.Members.Any(each =>
                each.Member.Node == node.Id && (each.Health is { IsHung: true } || each.Acknowledged != group.Generation)),
            FenceCause.Cut => CutSides.Complaints(group).Any(
                link => link.From.Member.Node == node.Id || link.To.Member.Node == node.Id),
            FenceCause.FailedStop => group.IsService && group.MemberMap.HasAnyOn(node.Id),
            _ => !group.IsService && (group.MemberMap.HasAnyOn(node.Id) || group.DepartedMap.HasAnyOn(node.Id)),
        };
    }
}
