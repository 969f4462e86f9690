using Cluster.Consensus;

namespace Cluster.Locks;

/// <summary>
/// A resource that is below no other, at its master. Most have one lock at most, of which there is little to know: that is packed in here. For any
/// other there is a <see cref="TableResource"/>, and a <see cref="TableLock"/> for each of its locks.
/// </summary>
internal struct TableRoot : IPackedEntry
{
    public ResourceName Name;

    /// <summary>The resource when it is not packed: then nothing but its name and generation counts here.</summary>
    public TableResource? Unpacked;

    /// <summary>The one lock that is packed, granted; <c>default</c> without one.</summary>
    public LockId Holder;

    /// <summary>See <see cref="TableResource.AdoptedIn"/>.</summary>
    public uint AdoptedIn;

    // Of the lock: see TableLock.
    public uint Operation;
    public LockFlags Flags;
    public LockMode Granted;
    public byte Told;

    /// <summary>See <see cref="TableResource.ValueNotValid"/>.</summary>
    public bool ValueNotValid;

    /// <summary>Its lock was adopted, and the pass after the recovery has not come by yet.</summary>
    public bool AwaitsPass;

    /// <summary>True while it stands among the unused ones, though it may be in use again.</summary>
    public bool IsListedIdle;

    // An unused resource has no token.
    private ulong _tokenOrTime;

    /// <summary>Of the lock.</summary>
    public FencingToken Token
    {
        readonly get => new(_tokenOrTime);
        set => _tokenOrTime = value.Value;
    }

    /// <summary>Since when it has been unused.</summary>
    public MonotonicTime IdleSince
    {
        readonly get => new((long)_tokenOrTime);
        set => _tokenOrTime = (ulong)value.Nanoseconds;
    }

    public readonly bool IsIdle => Unpacked is null && Holder.Number == 0;

    readonly ResourceName IPackedEntry.Name => Name;

    readonly uint IPackedEntry.NumberHash => (uint)Holder.GetHashCode();
}
