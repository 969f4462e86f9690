using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace Cluster.Fencing.PoisonPill;

/// <summary>Makes a block: a magic word, fields in order, zeros, and a CRC-32C over all before it in the last four bytes. Little endian.</summary>
internal ref struct BlockWriter
{
    private readonly Span<byte> _block;
    private int _at;

    public BlockWriter(Span<byte> block, ReadOnlySpan<byte> magic)
    {
        _block = block;
        _block.Clear();
        magic.CopyTo(_block);
        _at = magic.Length;
    }

    public void Number(uint value)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_block[_at..], value);
        _at += sizeof(uint);
    }

    public void Number(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(_block[_at..], value);
        _at += sizeof(ulong);
    }

    public void Id(Guid value)
    {
        value.TryWriteBytes(_block[_at..], bigEndian: true, out var written);
        _at += written;
    }

    /// <summary>At most 255 bytes of UTF-8; what is longer was refused before.</summary>
    public void Text(string value)
    {
        var bytes = Encoding.UTF8.GetBytes(value, _block[(_at + 1)..]);
        _block[_at] = checked((byte)bytes);
        _at += 1 + bytes;
    }

    public readonly void Seal() =>
        BinaryPrimitives.WriteUInt32LittleEndian(_block[^sizeof(uint)..], Crc(_block[..^sizeof(uint)]));

    /// <summary>CRC-32C (Castagnoli) as RFC 3720 has it.</summary>
    public static uint Crc(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        }

        foreach (var each in bytes)
        {
            crc = BitOperations.Crc32C(crc, each);
        }

        return ~crc;
    }
}
