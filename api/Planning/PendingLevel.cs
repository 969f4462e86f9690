using Cluster.Api.Contract;

namespace Cluster.Api.Planning;

/// <summary>Distinguishes a feature level that the cluster reaches by itself from one that needs an upgrade.</summary>
public static class PendingLevel
{
    /// <summary>The highest level that all members support; the cluster's own while it has no member.</summary>
    public static uint Common(ClusterDocument cluster) => MemberLevels(cluster).DefaultIfEmpty(cluster.FeatureLevel).Min();

    /// <summary>When the cluster reaches a level; null if it has, or if a node's release or a hold is in the way.</summary>
    public static string? WaitFor(uint level, ClusterDocument cluster)
    {
        if (cluster.FeatureLevel >= level || MemberLevels(cluster).Any(supported => supported < level))
        {
            return null;
        }

        string absent = string.Join(", ", cluster.Nodes.Where(node => node.State == NodeState.Absent).Select(node => node.Name));
        return absent.Length == 0
            ? $"the cluster is about to reach feature level {level}"
            : $"the cluster reaches feature level {level} when the startup grace (timing.startupGrace) ends, "
                + $"or as soon as the absent nodes join ({absent})";
    }

    private static IEnumerable<uint> MemberLevels(ClusterDocument cluster) => cluster.Nodes
        .Where(node => node.State != NodeState.Absent || UpgradeProgress.HasHold(node))
        .Select(node => UpgradeProgress.HasHold(node) ? cluster.FeatureLevel : node.FeatureLevel);
}
