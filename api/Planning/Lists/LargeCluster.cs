using Cluster.Api.Contract;

namespace Cluster.Api.Planning;

/// <summary>The size above which screens summarize, and only voters export metrics about all nodes.</summary>
public static class LargeCluster
{
    /// <summary>The most nodes of a cluster that is shown in full.</summary>
    public const int MaxSmall = 32;

    private const int MaxNamed = 3;

    public static bool IsLarge(this ClusterDocument cluster) => cluster.Nodes.Count > MaxSmall;

    /// <summary>Whether a list that names these nodes, some of them repeatedly, must be from a large cluster.</summary>
    public static bool AreMany(IEnumerable<string> nodes) => nodes.Distinct().Skip(MaxSmall).Any();

    /// <summary>The first few names, and how many more there are.</summary>
    public static string Few(IReadOnlyCollection<string> names) => names.Count <= MaxNamed
        ? string.Join(", ", names)
        : $"{string.Join(", ", names.Take(MaxNamed))} and {names.Count - MaxNamed} more";

    /// <summary>All the nodes' names, unless they are more than a small cluster has.</summary>
    public static string Names(IReadOnlyCollection<string> nodes, string separator = ", ") =>
        AreMany(nodes) ? Few(nodes) : string.Join(separator, nodes);
}
