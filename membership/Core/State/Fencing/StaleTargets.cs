namespace Cluster.Membership;

/// <summary>The nodes whose readiness may have changed, so that a command costs only what it touches.</summary>
internal sealed class StaleTargets
{
    private readonly SortedSet<string> _names = new(StringComparer.Ordinal);
    private bool _isAll;

    public void Add(string node) => _names.Add(node);

    public void AddAll() => _isAll = true;

    /// <summary>Returns them ordered by number, and forgets them.</summary>
    public IReadOnlyCollection<NodeRecord> Take(NodeTable nodes)
    {
        IReadOnlyCollection<NodeRecord> stale = _isAll ? nodes.All : nodes.Named(_names);
        _isAll = false;
        _names.Clear();
        return stale;
    }
}
