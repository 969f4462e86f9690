using System.Buffers.Binary;
using System.Text;

namespace Cluster.Fencing.PoisonPill;

/// <summary>Reads what <see cref="BlockWriter"/> made. Nothing of a block whose CRC is wrong is looked at.</summary>
internal ref struct BlockReader
{
    private readonly ReadOnlySpan<byte> _block;
    private int _at;

    private BlockReader(ReadOnlySpan<byte> block, int at)
    {
        _block = block;
        _at = at;
    }

    /// <summary>Begins to read a block of a kind; false when it is none, or is damaged or half written.</summary>
    public static bool TryOpen(ReadOnlySpan<byte> block, ReadOnlySpan<byte> magic, out BlockReader reader)
    {
        reader = new BlockReader(block, magic.Length);
        return block.StartsWith(magic) && BinaryPrimitives.ReadUInt32LittleEndian(block[^sizeof(uint)..]) == BlockWriter.Crc(block[..^sizeof(uint)]);
    }

    public uint Number() => BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));

    public ulong LongNumber() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

    public Guid Id() => new(Take(16), bigEndian: true);

    public string Text() => Encoding.UTF8.GetString(Take(Take(1)[0]));

    private ReadOnlySpan<byte> Take(int bytes)
    {
        var taken = _block.Slice(_at, bytes);
        _at += bytes;
        return taken;
    }
}
