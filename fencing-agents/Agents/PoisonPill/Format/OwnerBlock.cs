namespace Cluster.Fencing.PoisonPill;

/// <summary>What a node says on a device of itself. Only a life that says here that it is guarded may be taken for stopped because of a pill.</summary>
/// <param name="Set">The devices that it looks at.</param>
/// <param name="Slot">Its number.</param>
/// <param name="Name">Its name; empty while nobody has used the slot.</param>
/// <param name="Life">Its present life; 0 while it is no member.</param>
/// <param name="Guard">Within which time after the last pet that was allowed its watchdog has reset its machine.</param>
/// <param name="Sequence">The newest message that it has read here.</param>
internal sealed record OwnerBlock(Guid Set, int Slot, string Name, ulong Life, TimeSpan Guard, ulong Sequence)
{
    private static ReadOnlySpan<byte> Magic => "CLPPOWNR"u8;

    public static OwnerBlock Empty(Guid set, int slot) => new(set, slot, "", 0, TimeSpan.Zero, 0);

    public void Encode(Span<byte> block)
    {
        var writer = new BlockWriter(block, Magic);
        writer.Id(Set);
        writer.Number((uint)Slot);
        writer.Number(Life);
        writer.Number((uint)Guard.TotalMilliseconds);
        writer.Number(Sequence);
        writer.Text(Name);
        writer.Seal();
    }

    /// <summary>What stands in a block; null when it is none, of another set or slot, damaged or half written.</summary>
    public static OwnerBlock? Decode(ReadOnlySpan<byte> block, Guid set, int slot)
    {
        if (!BlockReader.TryOpen(block, Magic, out var reader))
        {
            return null;
        }

        var foundSet = reader.Id();
        var foundSlot = (int)reader.Number();
        var life = reader.LongNumber();
        var guard = TimeSpan.FromMilliseconds(reader.Number());
        var sequence = reader.LongNumber();
        return foundSet == set && foundSlot == slot ? new OwnerBlock(set, slot, reader.Text(), life, guard, sequence) : null;
    }
}
