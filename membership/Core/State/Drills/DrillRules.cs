using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>When the cluster can spare a node for a drill. Asked at the start, and again before the node is fenced.</summary>
internal static class DrillRules
{
    /// <summary>Why the cluster can't spare the node now; null if it can.</summary>
    public static (OutcomeCode Code, string Why)? WhyNotSpared(NodeRecord node, ClusterState state)
    {
        if (node.IsArbiter)
        {
            return (OutcomeCode.WrongState, $"{node.Name} is an arbiter, which is never fenced; drill the other nodes");
        }

        if (state.Settings.Values.Quorum.TwoNode && state.FeatureLevel < FeatureLevels.Rules)
        {
            return (OutcomeCode.WouldLoseQuorum,
                "in two-node mode a miswired device would stop the only other node; add an arbiter, or use 'clusterctl fence'");
        }

        if (state.Nodes.FirstOrDefault(each => each.State != NodeLifeState.Up) is { } missing)
        {
            return (OutcomeCode.WrongState, $"{missing.Name} is not up; a drill needs every node, so bring it back or remove it");
        }

        if (state.Nodes.FirstOrDefault(each => each.IsSuspect) is { } suspect)
        {
            return (OutcomeCode.WrongState, $"{suspect.Name} is suspect; a drill needs every node, so wait until it is back");
        }

        if (state.OpenOperations.FirstOrDefault() is { } open)
        {
            return (OutcomeCode.Conflict, $"fence operation {open.Id.Value} for {open.NodeName} is open; wait until it ends");
        }

        if (state.WouldLoseQuorum(node) || state.Nodes.Count == 1)
        {
            return (OutcomeCode.WouldLoseQuorum, $"the other voters have no majority without {node.Name}; add a voter first");
        }

        return node.BootId.Length == 0
            ? (OutcomeCode.WrongState, $"{node.Name} reports no boot id, which proves a reboot; let its daemon read /proc")
            : null;
    }

    /// <summary>Why a level can't be drilled now; null if it can.</summary>
    public static string? WhyUnusable(DrillLevel level, NodeRecord node, ClusterState state) =>
        DrillLevels.WhyBroken(level, node, state) is { } broken
            ? $"level {level.Number} of {node.Name} is not ready: {broken}; 'clusterctl readiness {node.Name}' shows what to fix"
            : null;

    /// <summary>The first group that is between two generations.</summary>
    public static GroupRecord? Recovering(ClusterState state) =>
        state.Groups.FirstOrDefault(group => group.Phase is GroupPhase.Stopped or GroupPhase.Starting);

    /// <summary>What keeps the draining phase from ending; null if nothing does.</summary>
    public static string? WhyNotDrained(NodeRecord node, ClusterState state)
    {
        string[] groups = [.. state.UnprovenMembers(node.Id, node.Incarnation).Select(each => each.Group.Name).Distinct()];
        return groups.Length > 0 ? $"{node.Name} still has members in {string.Join(", ", groups)}"
            : Recovering(state) is { } group ? $"group {group.Name} is recovering"
            : null;
    }
}
