using Cluster.Api.Contract;
using NodeLabels = Cluster.Membership.NodeLabels;

namespace Cluster.Api.Planning;

/// <summary>Derives the state of an upgrade from the nodes, which daemons of every release report.</summary>
public static class UpgradeProgress
{
    public static UpgradeDocument Of(ClusterDocument cluster)
    {
        NodeDocument[] known = [.. cluster.Nodes.Where(node => node.State != NodeState.Absent)];
        uint target = known.Select(node => node.FeatureLevel).Append(cluster.FeatureLevel).Max();
        return new UpgradeDocument
        {
            FeatureLevel = cluster.FeatureLevel,
            TargetLevel = target,
            WaitsFor = target == cluster.FeatureLevel
                ? []
                : [.. known.Where(node => node.FeatureLevel < target).Select(node => node.Name)],
            HeldBy = cluster.Nodes.FirstOrDefault(HasHold)?.Labels[NodeLabels.UpgradeHold],
        };
    }

    /// <summary>Null if no node and no operator keeps the level from rising.</summary>
    public static UpgradeDocument? Pending(ClusterDocument cluster) =>
        Of(cluster) is var upgrade and not { HeldBy: null, WaitsFor.Count: 0 } ? upgrade : null;

    public static bool HasHold(NodeDocument node) => node.Labels.ContainsKey(NodeLabels.UpgradeHold);

    /// <summary>A node's new labels, with the hold that it has. Losing that by accident could not be undone.</summary>
    public static IReadOnlyDictionary<string, string>? KeepHold(
        IReadOnlyDictionary<string, string> present, IReadOnlyDictionary<string, string>? wanted) =>
        wanted is not null && present.TryGetValue(NodeLabels.UpgradeHold, out string? who)
            ? new Dictionary<string, string>(wanted) { [NodeLabels.UpgradeHold] = who }
            : wanted;
}
