using Cluster.Consensus;

namespace Cluster.Locks;

/// <summary>What a holder tells a new master of one of its locks, when the old master is gone.</summary>
public readonly ref struct LockClaim
{
    /// <summary>What it is on; for a sub-lock the name below its parent's resource.</summary>
    public required ResourceName Resource { get; init; }

    /// <summary>The lock.</summary>
    public required LockId Id { get; init; }

    /// <summary>The lock it is a sub-lock of, which has been claimed before; <c>default</c> for none.</summary>
    public LockId Parent { get; init; }

    /// <summary>
    /// The mode held, as far as the holder knows. With a conversion under way only <see
    /// cref="LockCompatibility.WhileConverting"/> is certain.
    /// </summary>
    public required LockMode Granted { get; init; }

    /// <summary>The token it was granted with; kept.</summary>
    public required FencingToken Token { get; init; }

    /// <summary>Its newest operation.</summary>
    public required uint Operation { get; init; }

    /// <summary>The mode a conversion wants; null without one.</summary>
    public LockMode? Requested { get; init; }

    /// <summary>The flags of that conversion.</summary>
    public LockFlags Flags { get; init; }

    /// <summary>With <see cref="LockFlags.Timeout"/>: when the wait ends, by the new master's clock.</summary>
    public MonotonicTime Deadline { get; init; }

    /// <summary>It was asked for with <see cref="LockFlags.Persistent"/>, or adopted as an orphan.</summary>
    public bool IsPersistent { get; init; }

    /// <summary>
    /// The holder's copy of the value block: what came with, or was written by, the newest operation that moved it. What a
    /// conversion under way would write counts as written. Empty without a copy: when the newest granted operation did not have
    /// <see cref="LockFlags.ValBlk"/>, when the block was told to be not valid, and when a conversion under way says so of it.
    /// </summary>
    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>
    /// The <see cref="LockCompletion.ValueSequence"/> that came with the copy; one more for a write under way.
    /// </summary>
    public ulong ValueSequence { get; init; }

    /// <summary>Its range; null for a plain lock.</summary>
    public RangeTerms? Range { get; init; }
}
