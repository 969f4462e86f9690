namespace Cluster.Fencing.PoisonPill;

/// <summary>What a device says of itself.</summary>
/// <param name="Cluster">Whose it is.</param>
/// <param name="Set">Tells the devices that were initialised together from all others: majorities are counted among them.</param>
/// <param name="Index">Which of them it is, from 1 on.</param>
/// <param name="Count">How many they are.</param>
/// <param name="Slots">For how many nodes there is room: for those with numbers 1 to this.</param>
/// <param name="ReadTimeout">For how long a node goes on that reads no majority of them.</param>
internal sealed record Superblock(string Cluster, Guid Set, int Index, int Count, int Slots, TimeSpan ReadTimeout)
{
    private const uint Version = 1;

    private static ReadOnlySpan<byte> Magic => "CLPPSUPR"u8;

    /// <summary>How many of them are a majority.</summary>
    public int Majority => (Count / 2) + 1;

    public void Encode(Span<byte> block)
    {
        var writer = new BlockWriter(block, Magic);
        writer.Number(Version);
        writer.Number(DiskLayout.BlockBytes);
        writer.Number((uint)Slots);
        writer.Id(Set);
        writer.Number((uint)Index);
        writer.Number((uint)Count);
        writer.Number((uint)ReadTimeout.TotalMilliseconds);
        writer.Text(Cluster);
        writer.Seal();
    }

    /// <summary>What stands in a block; null when it is no superblock, or damaged.</summary>
    /// <exception cref="PoisonPillException">It is one of a later version.</exception>
    public static Superblock? Decode(ReadOnlySpan<byte> block, string path)
    {
        if (!BlockReader.TryOpen(block, Magic, out var reader))
        {
            return null;
        }

        var version = reader.Number();
        var bytes = reader.Number();
        if (version != Version || bytes != DiskLayout.BlockBytes)
        {
            throw new PoisonPillException(
                $"{path} has poison-pill format {version} with blocks of {bytes} bytes; this release knows format {Version} with {DiskLayout.BlockBytes}: upgrade it, or reinitialise the device");
        }

        var slots = (int)reader.Number();
        var set = reader.Id();
        var index = (int)reader.Number();
        var count = (int)reader.Number();
        var timeout = TimeSpan.FromMilliseconds(reader.Number());
        return new Superblock(reader.Text(), set, index, count, slots, timeout);
    }
}
