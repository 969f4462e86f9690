namespace Cluster.Fencing.PoisonPill;

/// <summary>A device with the format of <see cref="DiskLayout"/> on it.</summary>
internal sealed class PillDevice : IDisposable
{
    private readonly IBlockDevice _device;

    private PillDevice(IBlockDevice device, Superblock superblock)
    {
        _device = device;
        Superblock = superblock;
    }

    public string Path => _device.Path;

    public Superblock Superblock { get; }

    /// <summary>Reads what a device says of itself. Takes the device over, also when it fails.</summary>
    /// <param name="device">The device.</param>
    /// <param name="cluster">Whose it must be; null for anybody's.</param>
    /// <exception cref="PoisonPillException">It is no such device, or another cluster's.</exception>
    /// <exception cref="IOException">It could not be read.</exception>
    public static PillDevice Open(IBlockDevice device, string? cluster)
    {
        try
        {
            var superblock = FindSuperblock(device) ?? throw new PoisonPillException(
                $"{device.Path} holds no poison-pill format, or a damaged one; "
                + "'clusterctl disk init' initialises it, and erases what is on it");
            if (cluster is not null && superblock.Cluster != cluster)
            {
                throw new PoisonPillException(
                    $"{device.Path} belongs to the cluster '{superblock.Cluster}', but this one is '{cluster}'; name the right device, or reinitialise it if no other cluster uses it");
            }

            return new PillDevice(device, superblock);
        }
        catch
        {
            device.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Makes a device ready, empty. The superblocks come last, the second one first: a device on which this was cut short has either no superblock or the one that it had.
    /// </summary>
    /// <exception cref="PoisonPillException">It is too small.</exception>
    /// <exception cref="IOException">It could not be written.</exception>
    public static void Initialise(IBlockDevice device, Superblock superblock)
    {
        if (device.Blocks < DiskLayout.Blocks(superblock.Slots))
        {
            throw new PoisonPillException(
                $"{device.Path} has {device.Blocks} blocks of {DiskLayout.BlockBytes} bytes, but {superblock.Slots} nodes need {DiskLayout.Blocks(superblock.Slots)}; use a larger device, or fewer nodes");
        }

        var block = new byte[DiskLayout.BlockBytes];
        for (var slot = 1; slot <= superblock.Slots; slot++)
        {
            OwnerBlock.Empty(superblock.Set, slot).Encode(block);
            device.Write(DiskLayout.OwnerBlock(slot), block);
            MessageBlock.Empty(superblock.Set, slot).Encode(block);
            device.Write(DiskLayout.MessageBlock(superblock.Slots, slot), block);
        }

        superblock.Encode(block);
        device.Write(1, block);
        device.Write(0, block);
    }

    /// <summary>What a node says of itself; null when its block is damaged.</summary>
    /// <exception cref="IOException">It could not be read.</exception>
    public OwnerBlock? ReadOwner(int slot)
    {
        var block = new byte[DiskLayout.BlockBytes];
        _device.Read(DiskLayout.OwnerBlock(slot), block);
        return OwnerBlock.Decode(block, Superblock.Set, slot);
    }

    /// <summary>What all nodes say of themselves, those whose blocks are damaged left out.</summary>
    /// <exception cref="IOException">They could not be read.</exception>
    public List<OwnerBlock> ReadOwners()
    {
        var blocks = new byte[DiskLayout.BlockBytes * Superblock.Slots];
        _device.Read(DiskLayout.OwnerBlock(1), blocks);
        var owners = new List<OwnerBlock>();
        for (var slot = 1; slot <= Superblock.Slots; slot++)
        {
            if (OwnerBlock.Decode(blocks.AsSpan((slot - 1) * DiskLayout.BlockBytes, DiskLayout.BlockBytes), Superblock.Set, slot) is { } owner)
            {
                owners.Add(owner);
            }
        }

        return owners;
    }

    /// <exception cref="IOException">It could not be written.</exception>
    public void WriteOwner(OwnerBlock owner)
    {
        var block = new byte[DiskLayout.BlockBytes];
        owner.Encode(block);
        _device.Write(DiskLayout.OwnerBlock(owner.Slot), block);
    }

    /// <summary>The message for a node; null when its block is damaged or half written.</summary>
    /// <exception cref="IOException">It could not be read.</exception>
    public MessageBlock? ReadMessage(int slot)
    {
        var block = new byte[DiskLayout.BlockBytes];
        _device.Read(DiskLayout.MessageBlock(Superblock.Slots, slot), block);
        return MessageBlock.Decode(block, Superblock.Set, slot);
    }

    /// <exception cref="IOException">It could not be written.</exception>
    public void WriteMessage(MessageBlock message)
    {
        var block = new byte[DiskLayout.BlockBytes];
        message.Encode(block);
        _device.Write(DiskLayout.MessageBlock(Superblock.Slots, message.Slot), block);
    }

    public void Dispose() => _device.Dispose();

    /// <summary>The first sound copy; null if there is none.</summary>
    public static Superblock? FindSuperblock(IBlockDevice device)
    {
        var block = new byte[DiskLayout.BlockBytes];
        for (var copy = 0; copy < DiskLayout.Superblocks && copy < device.Blocks; copy++)
        {
            device.Read(copy, block);
            if (Superblock.Decode(block, device.Path) is { } found)
            {
                return found;
            }
        }

        return null;
    }
}
