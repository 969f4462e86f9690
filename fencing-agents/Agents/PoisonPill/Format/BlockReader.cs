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

    public uint Number()
    {
        var value = BinaryPrimitives.ReadUInt32LittleEndian(_block[_at..]);
        _at += sizeof(uint);
        return value;
    }

    public ulong LongNumber()
    {
        var value = BinaryPrimitives.ReadUInt64LittleEndian(_block[_at..]);
        _at += sizeof(ulong);
        return value;
    }

    public Guid Id()
    {
        var value = new Guid(_block.Slice(_at, 16), bigEndian: true);
        _at += 16;
        return value;
    }

    public string Text()
    {
        var bytes = _block[_at];
        var value = Encoding.UTF8.GetString(_block.Slice(_at + 1, bytes));
        _at += 1 + bytes;
        return value;
    }
}
