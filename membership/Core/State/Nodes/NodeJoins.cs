using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Decides whether a node may begin an incarnation.</summary>
internal sealed class NodeJoins(
    StateContext context,
    NodeTable nodes,
    FenceLedger ledger,
    GroupTable groups,
    FeatureGate features,
    WatchdogRules watchdogs,
    NodeLifecycle lifecycle,
    UnfencingRules unfencing,
    NodeSuccession succession,
    FenceDisproof disproof,
    FenceCancellations cancellations)
{
    public CommandOutcome Join(NodeJoin join)
    {
        if (nodes.Find(new NodeId(join.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(join.Node);
        }

        if (node.Name != join.Name)
        {
            return context.Refused(
                OutcomeCode.Conflict,
                $"node {node.Id.Value} is configured as {node.Name} but joins as {join.Name}; "
                + "give all nodes the same configuration");
        }

        if (node.Nonce == join.Nonce && node.Incarnation != Incarnation.None)
        {
            return node.State == NodeLifeState.Up
                ? context.Accepted(node.Incarnation.Value)
                : context.Refused(
                    OutcomeCode.Stale, $"incarnation {node.Incarnation.Value} of {node.Name} has ended; join with a new nonce");
        }

        if (join.HasReplaces && join.Replaces != node.Incarnation.Value)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"{node.Name} asked to replace its incarnation {join.Replaces}, "
                + $"but incarnation {node.Incarnation.Value} began meanwhile; join again");
        }

        uint understands = Math.Max(join.FeatureLevel, FeatureLevels.First);
        if (features.RefuseTooOld(node, understands) is { } tooOld)
        {
            return tooOld;
        }

        if ((watchdogs.RefuseToBeReset(node, join) ?? disproof.RefuseWhoRunsOn(node, join)) is { } notYet)
        {
            return notYet;
        }

        bool unproven = node.State is NodeLifeState.Up or NodeLifeState.Down || groups.AnybodyWaitsFor(node);
        List<(GroupRecord Service, GroupMember Holder)> claims = cancellations.ClaimsKeptBy(node, join);
        if (unproven && succession.ProveFormerLifeOver(node, join, keepsClaims: claims.Count > 0) is { } refusal)
        {
            return refusal;
        }

        if (node.IsLeftOff)
        {
            // The cluster did not switch it on, so an operator has.
            RebootLoops.Clear(node);
        }

        lifecycle.MarkUp(node, join, understands);
        claims.ForEach(claim => cancellations.KeepClaim(claim.Service, claim.Holder, node));
        ledger.ClosePowerOns(node);
        unfencing.Begin(node);
        return context.Accepted(node.Incarnation.Value);
    }
}
