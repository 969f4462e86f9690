namespace Cluster.Fencing;

/// <summary>What a device said of its targets, matched with the nodes.</summary>
internal static class ListedTargets
{
    /// <summary>By the name of each node that the device lists, what it is called there.</summary>
    public static SortedDictionary<string, IReadOnlyList<string>> Of(FenceTargetList list, IEnumerable<FenceNode> nodes)
    {
        var found = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);

        // Names that can match agree up to their first dot.
        var names = nodes.Select(node => node.Name).ToLookup(FirstPart, StringComparer.OrdinalIgnoreCase);
        var entries = list.Targets.Select(target =>
            (target.Plug, Nodes: target.Candidates(names[FirstPart(target.Plug)].Union(names[FirstPart(target.Alias)]))));
        foreach (var node in entries.SelectMany(entry => entry.Nodes, (entry, name) => (entry, name)).GroupBy(pair => pair.name))
        {
            // An entry that may be another node's must not be switched, and without it a supply may stay on.
            if (node.All(pair => pair.entry.Nodes.Count == 1))
            {
                string[] plugs = [.. node.Select(pair => pair.entry.Plug).Distinct(StringComparer.Ordinal)];

                // db and DB may be two machines, or two supplies of one.
                if (plugs.Distinct(StringComparer.OrdinalIgnoreCase).Count() == plugs.Length)
                {
                    found[node.Key] = plugs;
                }
            }
        }

        return found;
    }

    /// <summary>
    /// The plugs of one node; empty if the list has none that is certainly its own. While the nodes are not known, only entries
    /// with its full name count: any other may be another node's.
    /// </summary>
    public static IReadOnlyList<string> PlugsOf(string target, FenceTargetList list, IReadOnlyList<FenceNode> nodes)
    {
        if (!nodes.Any(node => node.Name == target))
        {
            list = new FenceTargetList([.. list.Targets.Where(entry => entry.IsNamed(target))], list.Failure, list.Detail);
            nodes = [.. nodes, new FenceNode(target)];
        }

        return Of(list, nodes).GetValueOrDefault(target) ?? [];
    }

    private static string FirstPart(string name) => name.Split('.')[0];
}
