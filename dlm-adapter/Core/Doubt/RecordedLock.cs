namespace Cluster.Locks.Hosting;

/// <summary>What a session may hold by one lock. Its reserved tokens need no record: a later generation's are greater.</summary>
/// <param name="Number">Its number in the session.</param>
/// <param name="Resource">What it is on; for a sub-lock the name below its parent's resource.</param>
/// <param name="Held">The newest grant.</param>
internal readonly record struct RecordedLock(ulong Number, ResourceName Resource, LockGrant Held)
{
    /// <summary>The number of its parent; 0: none.</summary>
    public ulong Parent { get; init; }

    /// <summary>See <see cref="LockCompletion.ValueSequence"/>.</summary>
    public ulong ValueSequence { get; init; }

    /// <summary>Counts the client's operations on it, without a last one that failed: a replay repeats that.</summary>
    public uint Operations { get; init; }

    /// <summary>As the client named it; null: none.</summary>
    public string? Owner { get; init; }

    public bool IsPersistent { get; init; }

    public bool IsAdoption { get; init; }

    public bool HasNoticeTimeout { get; init; }

    public RecordedConversion? Conversion { get; init; }
}
