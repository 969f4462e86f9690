namespace Cluster.Fencing;

/// <summary>What a device said of its targets, matched with the nodes.</summary>
internal static class ListedTargets
{
    /// <summary>By the name of each node that the device lists, what it is called there.</summary>
    public static SortedDictionary<string, IReadOnlyList<string>> Of(FenceTargetList list, IEnumerable<FenceNode> nodes)
    {
        var found = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        string[] names = [.. nodes.Select(node => node.Name)];
        var entries = list.Targets.Select(target => (target.Plug, Nodes: target.Candidates(names))).ToArray();
        foreach (var node in entries.SelectMany(entry => entry.Nodes, (entry, name) => (entry, name)).GroupBy(pair => pair.name))
        {
            // An entry that may be another node's must not be switched, and without it a supply may stay on.
            if (node.All(pair => pair.entry.Nodes.Count == 1))
            {
                string[] plugs = [.. node.Select(pair => pair.entry.Plug).Distinct(StringComparer.Ordinal)];

                // A device that lists both db and DB has two machines.
                found[node.Key] = plugs.Contains(node.Key)
                    ? Array.FindAll(plugs, plug => plug == node.Key || !plug.Equals(node.Key, StringComparison.OrdinalIgnoreCase))
                    : plugs;
            }
        }

        return found;
    }
}
