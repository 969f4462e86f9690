using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;

namespace Cluster.Protobuf;

/// <summary>Writes fields in the form of Protocol Buffers, one after the other. As there, a field that is zero or empty is left out.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal ref struct FieldWriter(Span<byte> place)
{
    private const int Fixed64 = 1;
    private const int Delimited = 2;

    private Span<byte> _rest = place;

    /// <summary>How many bytes are left.</summary>
    public readonly int Room => _rest.Length;

    /// <summary>How many bytes a number takes as a field.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int LengthOf(int field, ulong value) => value == 0 ? 0 : Bytes(Tag(field, 0)) + Bytes(value);

    /// <summary>How many bytes a fixed64 takes as a field.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int LengthOfFixed(int field, ulong value) => value == 0 ? 0 : Bytes(Tag(field, Fixed64)) + sizeof(ulong);

    /// <summary>How many bytes a text takes as a field.</summary>
    public static int LengthOf(int field, string text) => text.Length == 0 ? 0 : LengthOfMessage(field, Encoding.UTF8.GetByteCount(text));

    /// <summary>How many bytes a message of so many bytes takes as a field. It may be empty.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int LengthOfMessage(int field, int bytes) => Bytes(Tag(field, Delimited)) + Bytes((ulong)bytes) + bytes;

    public void Write(int field, ulong value)
    {
        if (value != 0)
        {
            Put(Tag(field, 0));
            Put(value);
        }
    }

    public void WriteFixed(int field, ulong value)
    {
        if (value != 0)
        {
            Put(Tag(field, Fixed64));
            BinaryPrimitives.WriteUInt64LittleEndian(_rest, value);
            _rest = _rest[sizeof(ulong)..];
        }
    }

    public void Write(int field, string text)
    {
        if (text.Length > 0)
        {
            BeginMessage(field, Encoding.UTF8.GetByteCount(text));
            _rest = _rest[Encoding.UTF8.GetBytes(text, _rest)..];
        }
    }

    public void Write(int field, ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            BeginMessage(field, bytes.Length);
            Copy(bytes);
        }
    }

    /// <summary>Adds fields that are written already.</summary>
    public void Copy(scoped ReadOnlySpan<byte> fields)
    {
        fields.CopyTo(_rest);
        _rest = _rest[fields.Length..];
    }

    /// <summary>What follows, so many bytes, is a message within this one.</summary>
    public void BeginMessage(int field, int bytes)
    {
        Put(Tag(field, Delimited));
        Put((ulong)bytes);
    }

    private static ulong Tag(int field, int type) => ((ulong)field << 3) | (uint)type;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int Bytes(ulong value) => (BitOperations.Log2(value | 1) / 7) + 1;

    private void Put(ulong value)
    {
        Span<byte> rest = _rest;
        int at = 0;
        for (; value >= 0x80; value >>= 7)
        {
            rest[at++] = (byte)(value | 0x80);
        }

        rest[at++] = (byte)value;
        _rest = rest[at..];
    }
}
