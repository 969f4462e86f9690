namespace Cluster.Fencing;

/// <summary>What a device said of its targets, matched with the nodes.</summary>
internal static class ListedTargets
{
    /// <summary>By the name of each node that the device lists, what it is called there.</summary>
    public static SortedDictionary<string, IReadOnlyList<string>> Of(FenceTargetList list, IEnumerable<FenceNode> nodes)
    {
        var found = new SortedDictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            string[] plugs = [.. list.Targets.Where(target => target.IsFor(node.Name)).Select(target => target.Plug).Distinct(StringComparer.Ordinal)];
            if (plugs.Length > 0)
            {
                found[node.Name] = plugs;
            }
        }

        return found;
    }
}
