namespace Cluster.Locks;

/// <summary>What a <see cref="PackedTable{T}"/> finds an entry by.</summary>
public interface IPackedEntry
{
    /// <summary>The resource that it is about. It never changes.</summary>
    ResourceName Name { get; }

    /// <summary>A hash of its lock's number; asked only while the entry can be found by that.</summary>
    uint NumberHash { get; }
}
