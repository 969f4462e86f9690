namespace Cluster.Locks.Caching;

/// <summary>What a user asks a cache for.</summary>
/// <param name="Resource">The resource's name.</param>
/// <param name="Mode">The mode.</param>
/// <param name="Terms">All else that a lock must share with the request to serve it; null: no cached lock may.</param>
/// <param name="UsesValue">With the value block, whose handling depends on the mode: only that very mode serves.</param>
/// <param name="First">The first byte of the range.</param>
/// <param name="Last">The last byte of the range.</param>
public readonly record struct CacheRequest(
    string Resource, LockMode Mode, object? Terms, bool UsesValue = false, ulong First = 0, ulong Last = ulong.MaxValue)
{
    /// <summary>
    /// Only a lock on this very range serves. A range cannot be narrowed as a mode can, so a user who has not agreed to hold more
    /// would block requests that it knows nothing of, among them its own.
    /// </summary>
    public bool IsExact { get; init; }

    /// <summary>NL and CR admit writers, so a cached lock's token and value block would be out of date.</summary>
    public bool IsCacheable => Terms is not null && Mode > LockMode.CR;
}
