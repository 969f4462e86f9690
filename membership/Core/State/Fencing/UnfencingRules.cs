using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Letting nodes in: a device that cuts its targets off must let a new life in before that may hold anything.</content>
public sealed partial class ClusterState
{
    /// <summary>The operation that lets a node in or switches it on, if one is open.</summary>
    public FenceOperation? OpenUnfencing(NodeId node)
    {
        foreach (FenceOperation operation in _openOperations.Values)
        {
            if (operation.Node == node && operation.Kind == FenceKind.On)
            {
                return operation;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether the life that an operation lets in is over or is to be stopped: then nobody is to be let in any more. Its attempt may still be at work, and nothing
    /// is cut off before that is over, or the late one would let in again whom the cut proved out.
    /// </summary>
    internal bool IsOvertaken(FenceOperation unfencing)
    {
        NodeRecord? node = FindNode(unfencing.Node);
        return node is null
            || node.Incarnation != unfencing.Incarnation
            || node.State == NodeLifeState.Down
            || OpenOperation(unfencing.Node, unfencing.Incarnation) is not null;
    }

    private CommandOutcome OpenUnfencing(NodeRecord node, FenceOpen open, KeyedRequest request)
    {
        if (OpenOperation(node.Id, node.Incarnation) is { } fencing)
        {
            return Refused(
                OutcomeCode.Conflict, $"{node.Name} can't be unfenced: fence operation {fencing.Id.Value} is open for it; ask again when it has ended");
        }

        if (node.State == NodeLifeState.Down)
        {
            return Refused(
                OutcomeCode.WrongState, $"{node.Name} can't be unfenced: it is down and not proven stopped; fence it, or confirm that it is stopped, first");
        }

        FenceOperation operation = OpenUnfencing(node.Id) ?? OpenOn(node, open.Reason, open.Requester, open.IdempotencyKey);
        operation.IsAskedFor |= !HasTrust || open.Requester != FenceOperation.ByCluster;
        if (open.IdempotencyKey.Length > 0)
        {
            RememberKey(open.IdempotencyKey, request with { Operation = operation.Id });
        }

        return Accepted(operation.Id.Value);
    }

    private FenceOperation OpenOn(NodeRecord node, string reason, string requester, string key)
    {
        FenceOperation operation = Open(node, FenceKind.On, reason, requester, key);
        operation.Phase = FencePhase.SwitchingOn;
        return operation;
    }

    /// <summary>A new life begins: those devices that cut nodes off must let it in.</summary>
    private void BeginUnfencing(NodeRecord node)
    {
        if (FeatureLevel < FeatureLevels.Fencing)
        {
            return;
        }

        IReadOnlyList<string> devices = node.IsArbiter ? [] : Topology.UnfencingOf(node);
        node.AwaitsUnfencing = devices.Count > 0;
        if (node.AwaitsUnfencing)
        {
            OpenOn(node, EventReasons.UnfenceOnJoin(FeatureLevel, string.Join(", ", devices)), FenceOperation.ByCluster, "");
        }
    }

    /// <summary>The life is over or to be stopped: nobody is let in. An attempt at work is waited for; see <see cref="IsOvertaken"/>.</summary>
    private void SupersedeUnfencing(NodeRecord node)
    {
        if (OpenUnfencing(node.Id) is { Running: null } operation)
        {
            Close(operation, "superseded");
        }
    }

    /// <summary>No device is left that would have to let it in.</summary>
    private void EndNeedlessUnfencing()
    {
        foreach (NodeRecord node in _nodes.Values)
        {
            if (node.AwaitsUnfencing && Topology.UnfencingOf(node).Count == 0)
            {
                node.AwaitsUnfencing = false;
                if (OpenUnfencing(node.Id) is { IsAskedFor: false })
                {
                    SupersedeUnfencing(node);
                }
            }
        }
    }

    private void UnfencingEnded(FenceOperation operation, bool succeeded, bool isUnread)
    {
        NodeRecord node = _nodes[operation.Node];
        if (IsOvertaken(operation))
        {
            Close(operation, "superseded");
        }
        else if (succeeded)
        {
            NoteUnfenced(node, operation, isUnread);
            node.AwaitsUnfencing = LacksUnfencing(node);
            Close(operation, node.State == NodeLifeState.Up ? "unfenced" : "powered-on");
        }
        else if (!node.AwaitsUnfencing && CountSwitchOns(operation) >= SwitchOnAttempts)
        {
            Close(operation, "on-failed");
        }
    }
}
