namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>A lock as its user sees it.</summary>
internal sealed class UserLock(LockId id, string resource)
{
    public LockId Id { get; } = id;

    public string Resource { get; } = resource;

    /// <summary>The lock it is a sub-lock of; null for none.</summary>
    public UserLock? Parent { get; init; }

    /// <summary>Its number in the history.</summary>
    public required int Number { get; init; }

    /// <summary>When the operation under way was called, in the history's time.</summary>
    public TimeSpan Called { get; set; }

    /// <summary>The mode that was held before the conversion under way.</summary>
    public LockMode Before { get; set; }

    /// <summary>The mode that it wants.</summary>
    public LockMode Asked { get; set; }

    public uint Operation { get; set; }

    public bool IsAsking { get; set; }

    public bool IsHeld { get; set; }

    public bool CancelTried { get; set; }

    public LockMode Mode { get; set; }

    public LockFlags Flags
    {
        get;
        set
        {
            field = value;
            MayHaveValue |= (value & (LockFlags.ValBlk | LockFlags.IvValBlk)) != 0;
        }
    }

    /// <summary>One of its operations had to do with the value block.</summary>
    public bool MayHaveValue { get; private set; }

    /// <summary>It uses the value block, or asks to.</summary>
    public bool UsesValue => Flags.HasFlag(LockFlags.ValBlk);

    /// <summary>What the operation under way leaves in the value block.</summary>
    public ValueContents Writing { get; set; }

    /// <summary>Its range, as requested and then as granted; null for a plain lock.</summary>
    public RangeTerms? Terms { get; set; }

    public override string ToString() => Terms is null ? $"{Id} {Mode}" : $"{Id} {Mode} {Terms.Range}";
}
