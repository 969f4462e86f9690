using System.Numerics;

namespace Cluster.Locks;

/// <summary>
/// One lock at its master, unless it is packed (<see cref="TableRoot"/>). Pooled: nothing outside <see cref="LockTable"/> may keep a reference. There may
/// be many of these, so what few of them have stands in <see cref="TableBranch"/>.
/// </summary>
internal sealed class TableLock : TimedWait
{
    public LockId Id;
    public TableResource? Resource;

    /// <summary>Its place in the tree of locks; null when it has neither a parent nor sub-locks.</summary>
    public TableBranch? Branch;
    public FencingToken Token;

    // The neighbours in the queue, and the next one in the index.
    public TableLock? Previous;
    public TableLock? Next;
    public TableLock? NextInBucket;

    public uint Operation;
    public LockFlags Flags;
    public TableLockState State;
    public LockAttributes Attributes;

    /// <summary>The mode held; without meaning while Waiting.</summary>
    public LockMode Granted;

    /// <summary>The mode wanted while Converting or Waiting.</summary>
    public LockMode Requested;

    /// <summary>
    /// What the holder of an adopted lock believes to hold, while it is not certain that the old master left it that; else what
    /// it holds.
    /// </summary>
    public LockMode Believed;

    /// <summary>The blocked modes that the holder was told of since its last grant, as a set of bits.</summary>
    public byte Told;

    public bool IsHeld => State != TableLockState.Waiting;

    public override bool IsConversion => IsHeld;

    public bool HasSubLocks => Branch is { SubLocks: > 0 };

    public TableLock? Parent => Branch?.Parent;

    /// <summary>Null unless its resource <see cref="TableResource.HasRanges"/>.</summary>
    public RangeEntry? Entry => Branch as RangeEntry;

    public bool Has(LockFlags flag) => (Flags & flag) != 0;

    public bool Is(LockAttributes attribute) => (Attributes & attribute) != 0;

    public void Set(LockAttributes attribute, bool value) =>
        Attributes = value ? Attributes | attribute : Attributes & ~attribute;

    /// <summary>True when a queued operation can't be granted while somebody else holds this mode.</summary>
    public bool IsBlockedBy(LockMode held) =>
        !LockCompatibility.AreCompatible(held, Requested)
        && !LockCompatibility.AreCompatible(held, LockFlagRules.Alternate(Requested, Flags));

    /// <summary>True when the holder was told of this mode or of one that excludes at least as much.</summary>
    public bool WasToldOf(LockMode mode)
    {
        for (int told = Told; told != 0; told &= told - 1)
        {
            if (LockCompatibility.Covers((LockMode)BitOperations.TrailingZeroCount(told), mode))
            {
                return true;
            }
        }

        return false;
    }

    public void Reset()
    {
        Resource = null;
        Branch = null;
        Token = default;
        Operation = 0;
        Flags = default;
        Attributes = default;
        Granted = default;
        Believed = default;
        Told = 0;
    }
}
