namespace Cluster.Locks.Mastering;

/// <summary>One grant in PW or EX as its master knows it, and what its holder has answered to a glimpse.</summary>
public readonly record struct Writer(LockId Id, LockMode Mode, FencingToken Token, WriterAnswer Answer = default)
{
    /// <summary>Null for a plain lock.</summary>
    public LockRange? Range { get; init; }
}
