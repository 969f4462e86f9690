namespace Cluster.Locks;

/// <summary>A set for millions of names, which grows in small parts.</summary>
internal sealed class NameSet
{
    private readonly PackedTable<Entry> _names = new();

    public int Count => _names.Count;

    /// <summary>Those that it has now. More may be added meanwhile.</summary>
    public IEnumerable<ResourceName> All => Enumerable.Range(0, Count).Select(place => _names[place].Name);

    public bool Contains(ResourceName name) => Count > 0 && _names.Find(name) >= 0;

    public void Add(ResourceName name)
    {
        if (!Contains(name))
        {
            _names.Add(new Entry(name));
        }
    }

    public void Clear() => _names.Clear();

    private readonly record struct Entry(ResourceName Name) : IPackedEntry
    {
        uint IPackedEntry.NumberHash => 0; // found by name only
    }
}
