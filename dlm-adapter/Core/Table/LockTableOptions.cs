namespace Cluster.Locks;

/// <summary>What is fixed for all locks of one lock space. All its members must have the same.</summary>
public sealed record LockTableOptions
{
    /// <summary>The largest value block, in bytes.</summary>
    public const int MaxValueBlockSize = 256;

    /// <summary>How many bytes a value block has: a multiple of 8, from 8 to <see cref="MaxValueBlockSize"/>.</summary>
    public int ValueBlockSize { get; init; } = 32;

    /// <summary>How many levels of resources a tree may have, its root included: 1 to 255.</summary>
    public int MaxDepth { get; init; } = 16;

    /// <summary>More locks than this are refused, in all queues together.</summary>
    public int MaxLocks { get; init; } = int.MaxValue;

    /// <summary>A conflict is reported with the adjoining locks of its family and mode as one range, for F_GETLK.</summary>
    public bool JoinsFamilies { get; init; }

    /// <summary>Deliberate mistakes, for canaries only.</summary>
    public LockTableMutations Mutations { get; init; }

    /// <summary>Deliberate faults in range locks, for tests only.</summary>
    public RangeMutations RangeMutations { get; init; }

    internal void Check()
    {
        if (ValueBlockSize is < 8 or > MaxValueBlockSize || ValueBlockSize % 8 != 0)
        {
            throw new ArgumentException(
                $"ValueBlockSize is {ValueBlockSize}, but a value block has a multiple of 8 bytes, at most {MaxValueBlockSize}");
        }

        if (MaxDepth is < 1 or > byte.MaxValue)
        {
            throw new ArgumentException($"MaxDepth is {MaxDepth}, but a tree of resources has 1 to {byte.MaxValue} levels");
        }

        if (MaxLocks < 1)
        {
            throw new ArgumentException($"MaxLocks is {MaxLocks}, but it must be at least 1");
        }
    }
}
