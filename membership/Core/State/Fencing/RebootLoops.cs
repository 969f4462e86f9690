using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Counts each node's automatic reboots in a row, and leaves a node off that keeps failing or was shut down on purpose.
/// Only the power-on is withheld: the fence is what its locks wait for.
/// </summary>
internal sealed class RebootLoops(StateContext context, SettingsTable settings, NodeTable nodes, QuorumRules quorum)
{
    /// <summary>Starts a new count.</summary>
    public static void Clear(NodeRecord node) => (node.FencesInARow, node.IsInRebootLoop, node.IsLeftOff) = (0, false, false);

    /// <summary>Counts an operation that has all the evidence that it needs, and turns a reboot too many into an off.</summary>
    public void Count(FenceOperation operation)
    {
        if (context.FeatureLevel < FeatureLevels.Tolerance
            || operation is not { Kind: FenceKind.Reboot, Requester: FenceOperation.ByCluster })
        {
            return;
        }

        NodeRecord node = nodes[operation.Node];
        if (node.IsLost && operation.Evidence == Evidence.ObservedOff)
        {
            operation.Kind = FenceKind.Off;
            operation.Reason += "; left off after a recovery";
            return;
        }

        node.FencesInARow++;
        node.IsInRebootLoop = node.FencesInARow > settings.Values.Fencing.RebootsMax;

        // Other evidence comes from a device that does not control the power.
        node.IsLeftOff = node.IsInRebootLoop && operation.Evidence == Evidence.ObservedOff && !quorum.WouldLoseQuorum(node);
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.RebootWithoutLimit))
        {
            node.IsLeftOff = false;
        }

        if (node.IsLeftOff)
        {
            operation.Kind = FenceKind.Off;
            operation.Reason += $"; left off after {node.FencesInARow} fences in a row";
        }
    }

    /// <summary>Turns the reboot of a retiring worker into an off, unless the cluster may have switched it off itself.</summary>
    public void RespectShutdown(FenceOperation operation, FenceAttemptEnd end)
    {
        NodeRecord node = nodes[operation.Node];
        bool wasFoundOff = end.WasOff && (end.Attempt == 1 || node.StopSign is { IsCrash: false });
        if (wasFoundOff && node.IsRetiring && operation is { Kind: FenceKind.Reboot, IsAskedFor: false }
            && !quorum.WouldLoseQuorum(node))
        {
            operation.Kind = FenceKind.Off;
            operation.Reason += "; left off, because it was found off while cordoned or drained";
        }
    }

    public CommandOutcome MarkStable(NodeStable stable)
    {
        NodeId id = new(stable.Node);
        if (!nodes.IsStillUp(id, new Incarnation(stable.Incarnation)))
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {stable.Incarnation} of node {stable.Node} is no longer up");
        }

        Clear(nodes[id]);
        return context.Accepted();
    }
}
