namespace Cluster.Locks.Mastering;

/// <summary>The place of a <see cref="LockEntry"/> in its table.</summary>
internal readonly record struct PackedHold(LockEntry Entry) : IPackedEntry
{
    ResourceName IPackedEntry.Name => Entry.Resource;

    uint IPackedEntry.NumberHash => (uint)Entry.IdNumber;
}
