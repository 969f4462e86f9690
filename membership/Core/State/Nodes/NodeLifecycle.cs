using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Changes a node's state, and carries the change to its groups and its unfencing. The caller has checked that it is allowed.
/// </summary>
internal sealed class NodeLifecycle(StateContext context, NodeTable nodes, FenceLedger ledger, GroupGenerations generations)
{
    public void MarkUp(NodeRecord node, NodeJoin join, uint understands)
    {
        node.IsMaintenancePending = false;

        // A graceful leave ends a drain; a node that was only switched off while it was drained stays drained.
        bool wasDraining = node.IsDraining;
        node.IsDraining &= node.State != NodeLifeState.Left && !node.IsShuttingDown;
        (node.IsShuttingDown, node.StrandedIndex) = (false, 0);
        foreach (NodeRecord each in nodes.All)
        {
            // The cluster may be starting again. A daemon that still waits asks again.
            each.HandsVoteOver = false;
        }

        TakeMachine(node, join);
        node.Incarnation = new Incarnation(context.Index.Value);
        node.State = NodeLifeState.Up;
        node.Nonce = join.Nonce;
        (node.Resumptions, node.RestartIndex, node.RestartGrace) = (0, 0, TimeSpan.Zero);
        node.BootId = join.BootId;
        node.ApiUrl = join.ApiUrl;
        node.Kubelet = context.FeatureLevel >= FeatureLevels.Tolerance ? join.Kubelet : "";
        node.FeatureLevel = understands;
        node.LeaseExpiredFor = TimeSpan.Zero;
        node.IsReleasedByLease = false;
        node.BaseGuard = context.FeatureLevel >= FeatureLevels.Fencing
            ? TimeSpan.FromMilliseconds(join.SelfFencingMs)
            : TimeSpan.Zero;
        node.StopSign = null;
        node.DownReason = "";
        node.Evidence = Evidence.None;
        node.ConfirmedBy = "";
        node.ConfirmedFrom = "";
        node.ChangedAtUnixMs = context.AtUnixMs;
        EmitUp(node);
        if (node.IsDraining != wasDraining)
        {
            nodes.EmitChanged(node, "cluster");
        }
    }

    /// <summary>
    /// Begins the incarnation of a pod that never came, in the same boot. The caller declares it down at once, because the one
    /// that has left can't end again (S5).
    /// </summary>
    public void BeginForMissingPod(NodeRecord node)
    {
        node.State = NodeLifeState.Up;
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.EndLeftIncarnationAgain))
        {
            return;
        }

        node.Incarnation = new Incarnation(context.Index.Value);
        (node.Resumptions, node.RestartIndex, node.RestartGrace) = (0, 0, TimeSpan.Zero);
        node.StopSign = null;
        node.HandsVoteOver = false;
        EmitUp(node);
    }

    public void MarkLeft(NodeRecord node)
    {
        node.State = NodeLifeState.Left;
        node.ClearSuspicion();
        node.Successor = null;
        node.AwaitsUnfencing = false;
        ledger.SupersedeUnfencing(node);
        node.ChangedAtUnixMs = context.AtUnixMs;
        context.BeginEpoch();
        context.Emit(new ClusterEvent
        {
            NodeLeft = new NodeLeftEvent { Node = node.Id.Value, Name = node.Name, Incarnation = node.Incarnation.Value },
        });
    }

    public void MarkDown(NodeRecord node, string reason, long silentMs)
    {
        Invariant.Check(node.State == NodeLifeState.Up, "only a node that is up goes down");
        if (node.IsMaintenancePending)
        {
            (node.IsMaintained, node.IsMaintenancePending) = (false, false);
            nodes.EmitChanged(node, FenceOperation.ByCluster);
        }

        node.State = NodeLifeState.Down;
        node.ClearSuspicion();
        node.Successor = null;
        node.DownReason = reason;
        node.ChangedAtUnixMs = context.AtUnixMs;
        context.BeginEpoch();
        context.Emit(new ClusterEvent
        {
            NodeDown = new NodeDownEvent
            {
                Node = node.Id.Value,
                Name = node.Name,
                Incarnation = node.Incarnation.Value,
                Reason = reason,
                SilentMs = silentMs,
            },
        });
        node.AwaitsUnfencing = false;
        ledger.SupersedeUnfencing(node);
        generations.StopGroupsOf(node);
    }

    public void MarkFenced(
        NodeRecord node, Evidence evidence, OperationId operation, string who, string whence = "", string note = "")
    {
        Invariant.Check(node.State is NodeLifeState.Down or NodeLifeState.Fenced, "only a node that is down is fenced");
        Invariant.Check(evidence != Evidence.None, "a node is fenced only with evidence");
        node.State = NodeLifeState.Fenced;
        node.Evidence = evidence > node.Evidence ? evidence : node.Evidence;
        node.ConfirmedBy = who.Length > 0 ? who : node.ConfirmedBy;
        node.ChangedAtUnixMs = context.AtUnixMs;
        context.Emit(new ClusterEvent
        {
            NodeFenced = new NodeFencedEvent
            {
                Node = node.Id.Value,
                Name = node.Name,
                Incarnation = node.Incarnation.Value,
                Evidence = evidence,
                Operation = operation.Value,
                Who = who,
                Whence = whence,
                Note = note,
            },
        });
        generations.ClearDepartedOf(node, node.Evidence, evidence);
    }

    private void EmitUp(NodeRecord node)
    {
        context.BeginEpoch();
        context.Emit(new ClusterEvent
        {
            NodeUp = new NodeUpEvent
            {
                Node = node.Id.Value,
                Name = node.Name,
                Incarnation = node.Incarnation.Value,
                ApiUrl = node.ApiUrl,
            },
        });
    }

    /// <summary>Records the joining machine. What devices have shown about another machine does not hold for this one.</summary>
    private void TakeMachine(NodeRecord node, NodeJoin join)
    {
        if (context.HasTrust)
        {
            node.DeviceTrust = node.IsSameMachine(join) ? node.DeviceTrust : [];
            context.StaleTargets.Add(node.Name);
            node.Identities = DeviceRules.Fault(join.Identities) is null ? [.. join.Identities] : [];
            node.HasCopy = false;
        }
    }
}
