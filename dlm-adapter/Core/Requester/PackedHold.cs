using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A user's lock at rest that has its route for itself: all there is to know of both. See <see cref="LocalLock"/> and <see cref="Route"/>.</summary>
internal struct PackedHold : IPackedEntry
{
    public ResourceName Name;
    public string? Owner;
    public ulong Number;
    public FencingToken Token;
    public MemberId Master;

    /// <summary>The generation of <see cref="Route.Since"/>.</summary>
    public uint Since;

    // Two bytes more would cost eight. A lock that has been converted more often stays unpacked.
    public ushort Operation;
    public LockMode Mode;

    readonly ResourceName IPackedEntry.Name => Name;

    readonly uint IPackedEntry.NumberHash => (uint)Number;
}
