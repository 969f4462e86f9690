namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// Where things stand on a device, in blocks of 4 KiB, the largest unit that common devices write at once: block 0 and block 1 hold the same superblock; then comes one owner's block
/// for each node, in order of the nodes' numbers; then one message block for each. Each block has one kind of writer, so that no write has to keep what another writer left.
/// </summary>
internal static class DiskLayout
{
    /// <summary>The unit of reading and writing.</summary>
    public const int BlockBytes = 4096;

    /// <summary>The greatest node number that a device can have a slot for.</summary>
    public const int MostSlots = 1024;

    /// <summary>How many superblocks there are.</summary>
    public const int Superblocks = 2;

    /// <summary>Where a node says how it is guarded. Written by that node.</summary>
    public static long OwnerBlock(int slot) => Superblocks + slot - 1;

    /// <summary>Where others leave it a message. Written by them.</summary>
    public static long MessageBlock(int slots, int slot) => Superblocks + slots + slot - 1;

    /// <summary>How many blocks a device with so many slots needs.</summary>
    public static long Blocks(int slots) => Superblocks + (2L * slots);
}
