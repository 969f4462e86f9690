using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Cluster.Protobuf;

/// <summary>Reads the form of Protocol Buffers piece by piece; false where the bytes end too early or are none of it.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal ref struct FieldReader(ReadOnlySpan<byte> message)
{
    private const int MaxNumberBytes = 10;

    private ReadOnlySpan<byte> _rest = message;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out ulong number)
    {
        if (_rest is [< 0x80 and var only, ..])
        {
            number = only;
            _rest = _rest[1..];
            return true;
        }

        return TryReadLong(out number);
    }

    /// <summary>Passes a tag of one or two bytes if it comes next.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySkip(int tag)
    {
        bool isNext = tag < 0x80
            ? _rest is [var only, ..] && only == tag
            : _rest is [var low, var high, ..] && low == (byte)(tag | 0x80) && high == tag >> 7;
        if (isNext)
        {
            _rest = _rest[(tag < 0x80 ? 1 : 2)..];
        }

        return isNext;
    }

    private bool TryReadLong(out ulong number)
    {
        number = 0;
        int most = Math.Min(_rest.Length, MaxNumberBytes);
        for (int i = 0; i < most; i++)
        {
            byte next = _rest[i];
            number |= (ulong)(next & 0x7F) << (7 * i);
            if (next < 0x80)
            {
                _rest = _rest[(i + 1)..];
                return true;
            }
        }

        return false;
    }

    /// <summary>False also for a number of more than 32 bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryRead(out uint number)
    {
        bool isRead = TryRead(out ulong wide);
        number = (uint)wide;
        return isRead && wide <= uint.MaxValue;
    }

    public bool TryReadFixed(out ulong number)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(_rest, out number))
        {
            return false;
        }

        _rest = _rest[sizeof(ulong)..];
        return true;
    }

    /// <summary>A text or a message: its length, then itself.</summary>
    public bool TryRead(out ReadOnlySpan<byte> bytes)
    {
        if (!TryRead(out ulong length) || length > (ulong)_rest.Length)
        {
            bytes = default;
            return false;
        }

        bytes = _rest[..(int)length];
        _rest = _rest[(int)length..];
        return true;
    }

    /// <summary>Reads bytes or a message as a slice of <paramref name="source"/>, the memory that this reader reads.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TrySlice(ReadOnlyMemory<byte> source, out ReadOnlyMemory<byte> slice)
    {
        bool isRead = TryRead(out ReadOnlySpan<byte> bytes);
        slice = source.Slice(source.Length - _rest.Length - bytes.Length, bytes.Length);
        return isRead;
    }
}
