namespace Cluster.Locks.Mastering;

/// <summary>One lock of a tree that moves, as the old master had it.</summary>
/// <param name="Record">The lock; it never has a deadline, for who waits keeps those.</param>
public readonly record struct MovedLock(LockRecord Record)
{
    /// <summary>The value block of its resource; none when another lock on that brings it, or nobody ever wrote it.</summary>
    public ValueContents Value { get; init; }

    /// <summary>Counts the writes of the value block.</summary>
    public ulong ValueSequence { get; init; }

    /// <summary>The value block is not to be relied on.</summary>
    public bool ValueNotValid { get; init; }
}
