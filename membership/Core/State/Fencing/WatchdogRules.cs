using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Records the watchdogs that guard incarnations, and keeps them from resetting both of two nodes.</summary>
internal sealed class WatchdogRules(StateContext context, SettingsTable settings, NodeTable nodes)
{
    public CommandOutcome Guard(NodeGuard guard)
    {
        if (nodes.Find(new NodeId(guard.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(guard.Node);
        }

        if (node.Incarnation.Value != guard.Incarnation || node.State != NodeLifeState.Up)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {guard.Incarnation} of {node.Name} is no longer up");
        }

        node.BaseGuard = TimeSpan.FromMilliseconds(guard.SelfFencingMs);
        return context.Accepted();
    }

    /// <summary>Only the daemon that holds the timer changes the promise, and only before a wait for it can have begun.</summary>
    public CommandOutcome Extend(GuardExtend extend)
    {
        if (nodes.Find(new NodeId(extend.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(extend.Node);
        }

        if (!nodes.IsStillUp(node.Id, new Incarnation(extend.Incarnation)) || node.Resumptions != extend.Resumptions)
        {
            return context.Refused(
                OutcomeCode.Stale, $"this daemon no longer runs incarnation {extend.Incarnation} of {node.Name}");
        }

        node.ExtendedGuard = TimeSpan.FromMilliseconds(extend.GuardMs);
        return context.Accepted();
    }

    /// <summary>
    /// Why two-node mode can't begin; null when it can. What a cluster begins with stands in its daemons' configuration, which is
    /// checked for the same thing; and where the mode is on already, it must not stand in the way of other changes.
    /// </summary>
    public CommandOutcome? RefuseToResetBoth(ClusterSettings wanted)
    {
        if (context.FeatureLevel < FeatureLevels.Disproof || settings.Current.Version == 0 || settings.Values.Quorum.TwoNode
            || !wanted.Quorum.TwoNode)
        {
            return null;
        }

        List<string> guarded = [.. nodes.All
            .Where(node => node.State == NodeLifeState.Up && node.SelfFencing > TimeSpan.Zero)
            .Select(node => node.Name)];
        return guarded.Count == 0 ? null : context.Refused(
            OutcomeCode.WrongState,
            $"two-node mode can't begin: the watchdog of {string.Join(" and that of ", guarded)} resets a machine that loses its "
            + "lease, and when two nodes lose contact both lose theirs, so both would be reset; add poisonPill to the "
            + "configuration there, so that shared disks decide which node survives, or remove the watchdog; "
            + "then restart clusterd");
    }

    /// <summary>
    /// Why a node may not join in two-node mode; null when it may. One that was let in with its watchdog before is let in again:
    /// older builds knew no such rule.
    /// </summary>
    public CommandOutcome? RefuseToBeReset(NodeRecord node, NodeJoin join) =>
        context.FeatureLevel < FeatureLevels.Disproof || join.SelfFencingMs == 0
        || node.SelfFencing > TimeSpan.Zero || !settings.Values.Quorum.TwoNode ? null : context.Refused(
            OutcomeCode.WrongState,
            $"{node.Name} can't join: its watchdog resets the machine when it loses its lease, and in two-node mode both nodes "
            + "lose theirs when they lose contact, so both would be reset; add poisonPill to its configuration, "
            + "remove the watchdog, or end two-node mode (quorum.twoNode)");
}
