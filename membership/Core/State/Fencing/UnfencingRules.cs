using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A device that cuts its targets off must unfence a new incarnation before that may hold anything.</summary>
internal sealed class UnfencingRules(
    StateContext context, NodeTable nodes, FenceLedger ledger, FenceKeys keys, TrustTable trust, FenceTopology topology)
{
    /// <summary>
    /// Whether the incarnation that an operation lets in is over or is to be stopped: then nobody is to be let in any more. Its
    /// attempt may still be at work, and nothing is cut off before that is over, or the late one would let in again whom the cut
    /// proved out.
    /// </summary>
    public bool IsOvertaken(FenceOperation unfencing)
    {
        NodeRecord? node = nodes.Find(unfencing.Node);
        return node is null
            || node.Incarnation != unfencing.Incarnation
            || node.State == NodeLifeState.Down
            || ledger.OpenOperation(unfencing.Node, unfencing.Incarnation) is not null;
    }

    public CommandOutcome Request(NodeRecord node, FenceOpen open, KeyedRequest request)
    {
        if (ledger.OpenOperation(node.Id, node.Incarnation) is { } fencing)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"{node.Name} can't be unfenced: fence operation {fencing.Id.Value} is open for it; ask again when it has ended");
        }

        if (node.State == NodeLifeState.Down)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} can't be unfenced: it is down and not proven stopped; fence it, or confirm that it is stopped, "
                + "first");
        }

        FenceOperation operation = ledger.OpenUnfencing(node.Id)
            ?? OpenOn(node, open.Reason, open.Requester, open.IdempotencyKey);
        operation.IsAskedFor |= !context.HasTrust || open.Requester != FenceOperation.ByCluster;
        if (open.IdempotencyKey.Length > 0)
        {
            keys.Remember(open.IdempotencyKey, request with { Operation = operation.Id });
        }

        return context.Accepted(operation.Id.Value);
    }

    /// <summary>A new incarnation begins: those devices that cut nodes off must let it in.</summary>
    public void Begin(NodeRecord node)
    {
        if (context.FeatureLevel < FeatureLevels.Fencing)
        {
            return;
        }

        IReadOnlyList<string> devices = node.IsArbiter ? [] : topology.UnfencingOf(node);
        node.AwaitsUnfencing = devices.Count > 0;
        if (node.AwaitsUnfencing)
        {
            string reason = EventReasons.UnfenceOnJoin(context.FeatureLevel, string.Join(", ", devices));
            OpenOn(node, reason, FenceOperation.ByCluster, "");
        }
    }

    /// <summary>
    /// Marks the members that a new or changed fabric device has yet to unfence; the leader opens the operations.
    /// </summary>
    public void Require()
    {
        foreach (NodeRecord node in topology.HasUnfencing ? nodes.All : [])
        {
            node.AwaitsUnfencing |= trust.LacksAnyUnfencing(node);
        }
    }

    /// <summary>No device is left that would have to let it in.</summary>
    public void EndNeedless()
    {
        foreach (NodeRecord node in nodes.All)
        {
            if (node.AwaitsUnfencing && topology.UnfencingOf(node).Count == 0)
            {
                node.AwaitsUnfencing = false;
                if (ledger.OpenUnfencing(node.Id) is { IsAskedFor: false })
                {
                    ledger.SupersedeUnfencing(node);
                }
            }
        }
    }

    public void AttemptEnded(FenceOperation operation, bool succeeded, bool isUnread)
    {
        NodeRecord node = nodes[operation.Node];
        if (IsOvertaken(operation))
        {
            ledger.Close(operation, "superseded");
        }
        else if (succeeded)
        {
            if (operation.IsAskedFor)
            {
                RebootLoops.Clear(node);
            }

            trust.NoteUnfenced(node, operation, isUnread);
            node.AwaitsUnfencing = trust.LacksAnyUnfencing(node);
            ledger.Close(operation, node.State == NodeLifeState.Up ? "unfenced" : "powered-on");
        }
        else if (!node.AwaitsUnfencing && operation.HasUsedAllSwitchOns)
        {
            ledger.Close(operation, "on-failed");
        }
    }

    private FenceOperation OpenOn(NodeRecord node, string reason, string requester, string key)
    {
        FenceOperation operation = ledger.Open(node, FenceKind.On, reason, requester, key);
        operation.Phase = FencePhase.SwitchingOn;
        return operation;
    }
}
