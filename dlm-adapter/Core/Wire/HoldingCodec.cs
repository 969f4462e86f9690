using System.Runtime.CompilerServices;
using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// What members hold, to and from bytes: millions of locks may be told after a death, so here none of them takes an object. The bytes are those of
/// <c>lockspace.proto</c>.
/// </summary>
internal static class HoldingCodec
{
    /// <summary>Shorter messages are left to the generated code without a look.</summary>
    public const int LeastBytes = 1024;

    // Number and type of each field.
    private const uint GenerationTag = 1 << 3;
    private const uint SequenceTag = 2 << 3;
    private const uint AcknowledgedTag = 3 << 3;
    private const uint HoldingTag = (21 << 3) | Bytes;
    private const uint LocksTag = (1 << 3) | Bytes;
    private const uint ResourceTag = (1 << 3) | Bytes;
    private const uint NumberTag = 2 << 3;
    private const uint GrantedTag = 3 << 3;
    private const uint TokenTag = (4 << 3) | Fixed;
    private const uint OperationTag = 5 << 3;
    private const uint RequestedTag = 6 << 3;
    private const uint FlagsTag = 7 << 3;
    private const uint ValueTag = (8 << 3) | Bytes;
    private const uint ValueSequenceTag = 9 << 3;
    private const uint ParentTag = 10 << 3;
    private const uint RangeTag = (30 << 3) | Bytes;
    private const uint Fixed = 1;
    private const uint Bytes = 2;

    /// <summary>Encodes a message whose body these locks are.</summary>
    public static byte[] Encode(LockMessage message, IReadOnlyList<AdoptedLock> locks)
    {
        Invariant.Check(locks.Count <= LockMessageCodec.MaxBatch, "a batch of locks fits one message");
        Span<int> sizes = stackalloc int[locks.Count];
        int all = 0;
        for (int i = 0; i < sizes.Length; i++)
        {
            sizes[i] = SizeOf(locks[i]);
            all += 1 + CodedOutputStream.ComputeLengthSize(sizes[i]) + sizes[i];
        }

        int head = SizeOf(message.Generation.Value) + SizeOf(message.Sequence) + SizeOf(message.Acknowledged);
        byte[] bytes = new byte[head + 2 + CodedOutputStream.ComputeLengthSize(all) + all];
        using var output = new CodedOutputStream(bytes);
        Write(output, GenerationTag, message.Generation.Value);
        Write(output, SequenceTag, message.Sequence);
        Write(output, AcknowledgedTag, message.Acknowledged);
        output.WriteTag(HoldingTag);
        output.WriteLength(all);
        for (int i = 0; i < sizes.Length; i++)
        {
            output.WriteTag(LocksTag);
            output.WriteLength(sizes[i]);
            Write(output, locks[i]);
        }

        output.CheckNoSpaceLeft();
        return bytes;
    }

    /// <summary>Decodes a message with such a body; null when it has another one, or was not written as it is here.</summary>
    /// <exception cref="LockMessageFormatException">A value is out of its bounds.</exception>
    /// <exception cref="InvalidProtocolBufferException">The bytes are malformed.</exception>
    public static LockMessage? TryDecode(ReadOnlySpan<byte> bytes)
    {
        using var input = new CodedInputStream(bytes.ToArray());
        ulong generation = 0, sequence = 0, acknowledged = 0;
        while (true)
        {
            switch (input.ReadTag())
            {
                case GenerationTag:
                    generation = input.ReadUInt64();
                    break;
                case SequenceTag:
                    sequence = input.ReadUInt64();
                    break;
                case AcknowledgedTag:
                    acknowledged = input.ReadUInt64();
                    break;
                case HoldingTag:
                    bool isLast = input.ReadLength() == bytes.Length - input.Position;
                    return isLast && sequence > 0 && ReadLocks(input, bytes.Length) is { } locks
                        ? new LockMessage(new Generation(generation), sequence, acknowledged, new LockMessageBody.Holding(locks))
                        : null;
                default:
                    return null;
            }
        }
    }

    private static List<AdoptedLock>? ReadLocks(CodedInputStream input, int end)
    {
        var locks = new List<AdoptedLock>(LockMessageCodec.MaxBatch / 2);
        while (input.Position < end)
        {
            if (input.ReadTag() != LocksTag)
            {
                return null;
            }

            BodyReader.CheckBatch(locks.Count + 1);
            if (ReadLock(input, input.ReadLength()) is not { } held)
            {
                return null;
            }

            locks.Add(held);
        }

        return locks;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static AdoptedLock? ReadLock(CodedInputStream input, int size)
    {
        long end = input.Position + size;
        string resource = string.Empty;
        ulong number = 0, token = 0, valueSequence = 0, parent = 0;
        uint granted = 0, operation = 0, flags = 0;
        uint? requested = null;
        ByteString value = ByteString.Empty;
        Proto.RangeTerms? range = null;
        while (input.Position < end)
        {
            switch (input.ReadTag())
            {
                case ResourceTag:
                    resource = input.ReadString();
                    break;
                case NumberTag:
                    number = input.ReadUInt64();
                    break;
                case GrantedTag:
                    granted = input.ReadUInt32();
                    break;
                case TokenTag:
                    token = input.ReadFixed64();
                    break;
                case OperationTag:
                    operation = input.ReadUInt32();
                    break;
                case RequestedTag:
                    requested = input.ReadUInt32();
                    break;
                case FlagsTag:
                    flags = input.ReadUInt32();
                    break;
                case ValueTag:
                    value = input.ReadBytes();
                    break;
                case ValueSequenceTag:
                    valueSequence = input.ReadUInt64();
                    break;
                case ParentTag:
                    parent = input.ReadUInt64();
                    break;
                case RangeTag:
                    input.ReadMessage(range ??= new Proto.RangeTerms());
                    break;
                case 0:
                    throw BodyReader.Bad("size of a lock", (ulong)size); // it would go on behind the end
                case uint tag when WireFormat.GetTagWireType(tag) is WireFormat.WireType.Varint or WireFormat.WireType.Fixed64
                    or WireFormat.WireType.LengthDelimited or WireFormat.WireType.Fixed32:
                    input.SkipLastField(); // of a later version
                    break;
                default:
                    return null; // SkipLastField would accept wire types that do not exist, also inside a group
            }
        }

        return input.Position == end
            ? BodyReader.Lock(resource, number, granted, token, operation, requested, flags, value, valueSequence, parent, range)
            : throw BodyReader.Bad("size of a lock", (ulong)size);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int SizeOf(in AdoptedLock held) =>
        1 + CodedOutputStream.ComputeStringSize(held.Resource.Text)
        + SizeOf(held.Number)
        + SizeOf((uint)held.Granted)
        + (held.Token.Value == 0 ? 0 : 9)
        + SizeOf(held.Operation)
        + (held.Requested is null ? 0 : 2)
        + SizeOf((uint)held.Flags)
        + (held.Value.IsNone ? 0 : 1 + CodedOutputStream.ComputeLengthSize(held.Value.Length) + held.Value.Length)
        + SizeOf(held.ValueSequence)
        + SizeOf(held.Parent)
        + (RangeCodec.Write(held.Range) is { } range ? 2 + CodedOutputStream.ComputeMessageSize(range) : 0);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Write(CodedOutputStream output, in AdoptedLock held)
    {
        output.WriteTag(ResourceTag);
        output.WriteString(held.Resource.Text);
        Write(output, NumberTag, held.Number);
        Write(output, GrantedTag, (uint)held.Granted);
        if (held.Token.Value != 0)
        {
            output.WriteTag(TokenTag);
            output.WriteFixed64(held.Token.Value);
        }

        Write(output, OperationTag, held.Operation);
        if (held.Requested is LockMode requested)
        {
            output.WriteTag(RequestedTag);
            output.WriteUInt32((uint)requested);
        }

        Write(output, FlagsTag, (uint)held.Flags);
        if (!held.Value.IsNone)
        {
            output.WriteTag(ValueTag);
            output.WriteBytes(BodyWriter.Write(held.Value));
        }

        Write(output, ValueSequenceTag, held.ValueSequence);
        Write(output, ParentTag, held.Parent);
        if (RangeCodec.Write(held.Range) is { } range)
        {
            output.WriteTag(RangeTag);
            output.WriteMessage(range);
        }
    }

    // Zeros are left out. All of these fields have numbers below 16, so that their tags take a byte.
    private static int SizeOf(ulong value) => value == 0 ? 0 : 1 + CodedOutputStream.ComputeUInt64Size(value);

    private static void Write(CodedOutputStream output, uint tag, ulong value)
    {
        if (value != 0)
        {
            output.WriteTag(tag);
            output.WriteUInt64(value);
        }
    }
}
