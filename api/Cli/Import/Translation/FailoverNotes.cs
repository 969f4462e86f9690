using Cluster.Fencing;
using Cluster.Membership;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Lists the nodes that have fence devices, and yet would not fail over by <see cref="FailoverRules"/>.</summary>
internal static class FailoverNotes
{
    public static void Add(ImportedCluster cluster)
    {
        foreach (IGrouping<FailoverObstacle?, ImportedNode> nodes in cluster.Nodes.GroupBy(node => ObstacleOf(node, cluster)))
        {
            if (nodes.Key is { } obstacle)
            {
                cluster.Notes.ActionNeeded(
                    nodes.First().Place,
                    $"{string.Join(", ", nodes.Select(node => node.Name))} would not fail over",
                    Sentence(obstacle.Reason),
                    Sentence(obstacle.Remedy));
            }
        }
    }

    private static FailoverObstacle? ObstacleOf(ImportedNode node, ImportedCluster cluster)
    {
        FenceMeans[] levels =
        [
            .. node.Levels.Values.Where(devices => devices.TrueForAll(device => !device.IsDisabled))
                .Select(devices => devices.Aggregate(FenceMeans.None, (means, device) => means | MeansOf(device))),
        ];
        if (levels.Length == 0)
        {
            return null;
        }

        FailoverObstacle? ofQuorum = cluster.IsTwoNode
            ? FailoverRules.OfPair(levels)
            : FailoverRules.OfVotes(node.Votes, cluster.Nodes.Sum(each => (long)each.Votes));
        string? service = cluster.Services.FirstOrDefault(each => each.Value.Nodes?.Contains(node.Name) ?? true).Key;
        return ofQuorum ?? (service is null ? null : FailoverRules.OfService(service, levels));
    }

    private static FenceMeans MeansOf(ImportedDevice device) => device.Source.Agent == "fence_kdump"
        ? FenceMeans.CrashDump
        : FailoverRules.MeansOf(
            device.Agent, device.Kind == FenceAgentKind.Fabric || device.Parameters.GetValueOrDefault("agentKind") == "fabric");

    private static string Sentence(string text) => $"{char.ToUpperInvariant(text[0])}{text[1..]}.";
}
