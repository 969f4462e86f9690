using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>
/// When a new boot id proves that a former incarnation is over. A cloned or restored machine has a new boot id too, while its
/// original may run on. So the machine must be the same, and the former lease must have ended.
/// </content>
public sealed partial class ClusterState
{
    /// <summary>A clone can share a serial number with its original, so every known identity must still be there.</summary>
    private static bool IsSameMachine(NodeRecord node, NodeJoin join) =>
        node.Identities.All(known => join.Identities.Contains(known, StringComparer.OrdinalIgnoreCase));

    /// <summary>Why a join says nothing about the machine that the former incarnation ran on; null if it does.</summary>
    private CommandOutcome? RefuseOtherMachine(NodeRecord node, NodeJoin join)
    {
        string? reason = !HasTrust || Breaks(MembershipMutations.TrustOtherMachine) ? null
            : !IsSameMachine(node, join) ? "this machine's identity differs from that of"
            : node.HasCopy && HasBootedAnew(node, join) ? "two machines have run as this node at once, so a new boot does not end"
            : null;
        return reason is null ? null : Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: {reason} its incarnation {node.Incarnation.Value}, which may still run. "
            + $"If this is a copy, stop it. Otherwise wait until {node.Name} is fenced, or confirm that the former machine "
            + "is off");
    }

    /// <summary>
    /// Keeps a join that lacks only the end of the former lease. The leader's <see cref="NodeDown"/> completes it.
    /// </summary>
    private CommandOutcome? AwaitLease(NodeRecord node, NodeJoin join)
    {
        if (!HasTrust || node.State != NodeLifeState.Up || !HasBootedAnew(node, join)
            || Breaks(MembershipMutations.TrustNewBootEarly))
        {
            return null;
        }

        node.Successor = join.Clone();
        return Refused(
            OutcomeCode.NotProvenStopped,
            $"{node.Name} can't join yet: its incarnation {node.Incarnation.Value} may still hold its lease; it joins when that "
            + "has ended");
    }

    /// <summary>Records the joining machine. What devices have shown about another machine does not hold for this one.</summary>
    private void TakeMachine(NodeRecord node, NodeJoin join)
    {
        if (HasTrust)
        {
            node.DeviceTrust = IsSameMachine(node, join) ? node.DeviceTrust : [];
            node.Identities = DeviceRules.Fault(join.Identities) is null ? [.. join.Identities] : [];
            node.HasCopy = false;
        }
    }

    private CommandOutcome ApplyNodeCopied(NodeCopied copied)
    {
        if (FindNode(new NodeId(copied.Node)) is not { Successor: not null } node || node.Incarnation.Value != copied.Incarnation)
        {
            return Refused(OutcomeCode.Stale, $"no other boot waits to replace incarnation {copied.Incarnation}");
        }

        node.Successor = null;
        node.HasCopy = true;
        return Accepted();
    }
}
