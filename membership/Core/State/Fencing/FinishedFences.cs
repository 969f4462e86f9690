using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Requests for a fence whose goal is already reached. They succeed with the operation that has reached it.</summary>
internal sealed class FinishedFences(StateContext context, FenceLedger ledger, GroupTable groups, FenceTopology topology)
{
    /// <summary>Null if the request has to open or join an operation, or is to be refused.</summary>
    public FenceOperation? Answer(NodeRecord node, FenceOpen open)
    {
        if (open.TolerateSinceIndex != 0)
        {
            return Tolerated(node, open);
        }

        if (!IsFenced(node) || WhyNotReached(node, open) is not null)
        {
            return null;
        }

        return ledger.Of(node).LastOrDefault(each => each.Evidence != Evidence.None) ?? Record(node, open);
    }

    /// <summary>Why it is not enough that the node is fenced; null if it is enough, or if the node is not fenced.</summary>
    public string? WhyNotReached(NodeRecord node, FenceOpen open)
    {
        if (!IsFenced(node))
        {
            return null;
        }

        bool isDisproved = topology.Devices.Any(each => each.IsDisprovedFor(node.Name))
            || node.DeviceTrust.Any(each => each.Standing == DeviceStanding.StandingDisproved);
        if (node.Evidence == Evidence.ObservedOff && isDisproved)
        {
            return $"{node.Name} counts as fenced, but a device has reported it off while it ran; stop it by hand";
        }

        // The unfencing of a member has one of these results, so every other one has followed the fence.
        bool wasUnfenced = ledger.Of(node).Any(each => each is { Kind: FenceKind.On, Result: not ("unfenced" or "superseded") });
        bool wasRebooted = ledger.Of(node).Any(each =>
            each.Kind == FenceKind.Reboot && each.Attempts.Any(attempt => attempt.Action == AttemptAction.SwitchOn));
        const string Remedy = "to leave it off, ask again when it has joined";
        return (node.Evidence, open.Kind) switch
        {
            (Evidence.FabricCut, _) when wasUnfenced =>
                $"{node.Name} was cut off, but was then unfenced and may still run; ask again when it has joined",
            (Evidence.FabricCut, _) or (_, not FenceKind.Off) => null,
            (Evidence.SelfFenced, _) => $"{node.Name} is fenced, but has reset itself and may have booted; {Remedy}",
            _ when wasUnfenced || wasRebooted => $"{node.Name} is fenced, but was then ordered to power on; {Remedy}",
            _ => null,
        };
    }

    /// <summary>An expired lease is all that is known of a failed arbiter, and stops no machine.</summary>
    private bool IsFenced(NodeRecord node) =>
        context.FeatureLevel >= FeatureLevels.Rules
        && node is { State: NodeLifeState.Fenced, Evidence: not (Evidence.LeaseExpired or Evidence.ProcessExited) }
        && !groups.AnybodyWaitsFor(node)
        && ledger.OpenOperation(node.Id, node.Incarnation) is null;

    /// <summary>The evidence came without an operation, or the ledger has dropped that one.</summary>
    private FenceOperation Record(NodeRecord node, FenceOpen open)
    {
        FenceOperation operation = ledger.Open(node, open.Kind, open.Reason, open.Requester, open.IdempotencyKey);
        operation.Evidence = node.Evidence;
        ledger.Close(operation, node.Evidence == Evidence.ConfirmedByHuman ? "confirmed" : "fenced");
        return operation;
    }

    /// <summary>
    /// What has been done lately enough for a request that says how far back it looks: by position in the log, because wall
    /// clocks jump. A node that has come back is another incarnation, and nothing that was done to the former one answers for it.
    /// </summary>
    private FenceOperation? Tolerated(NodeRecord node, FenceOpen open)
    {
        if (context.FeatureLevel < FeatureLevels.Fencing)
        {
            return null;
        }

        foreach (FenceOperation operation in ledger.All)
        {
            bool isLate = operation.ClosedIndex.Value >= open.TolerateSinceIndex;
            if (Mutants.IsOn(context.Mutations, MembershipMutations.TolerateByTime))
            {
                isLate = true;
            }

            if (operation.Node == node.Id
                && operation.Incarnation == node.Incarnation
                && operation.Kind == open.Kind
                && operation is { Phase: FencePhase.Closed, Result: "fenced" or "powered-on" }
                && isLate)
            {
                return operation;
            }
        }

        return null;
    }
}
