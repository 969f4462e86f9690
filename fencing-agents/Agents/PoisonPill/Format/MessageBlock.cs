namespace Cluster.Fencing.PoisonPill;

/// <summary>A message to a node.</summary>
/// <param name="Set">The devices that it was left on.</param>
/// <param name="Slot">The number of the node that it is for.</param>
/// <param name="Life">The life that it is for; another one does not heed it.</param>
/// <param name="Action">What it asks for.</param>
/// <param name="Sequence">One more than that of the message that stood here before.</param>
/// <param name="Id">Drawn by the sender: tells this message from all others.</param>
/// <param name="Sender">Who left it.</param>
internal sealed record MessageBlock(Guid Set, int Slot, ulong Life, PillAction Action, ulong Sequence, Guid Id, string Sender)
{
    private static ReadOnlySpan<byte> Magic => "CLPPMESG"u8;

    public static MessageBlock Empty(Guid set, int slot) => new(set, slot, 0, PillAction.None, 0, Guid.Empty, "");

    public void Encode(Span<byte> block)
    {
        var writer = new BlockWriter(block, Magic);
        writer.Id(Set);
        writer.Number((uint)Slot);
        writer.Number(Life);
        writer.Number((uint)Action);
        writer.Number(Sequence);
        writer.Id(Id);
        writer.Text(Sender);
        writer.Seal();
    }

    /// <summary>What stands in a block; null when it is none, of another set or slot, damaged or half written.</summary>
    public static MessageBlock? Decode(ReadOnlySpan<byte> block, Guid set, int slot)
    {
        if (!BlockReader.TryOpen(block, Magic, out var reader))
        {
            return null;
        }

        var foundSet = reader.Id();
        var foundSlot = (int)reader.Number();
        var life = reader.LongNumber();
        var action = (PillAction)reader.Number();
        var sequence = reader.LongNumber();
        var id = reader.Id();
        return foundSet == set && foundSlot == slot && Enum.IsDefined(action) ? new MessageBlock(set, slot, life, action, sequence, id, reader.Text()) : null;
    }
}
