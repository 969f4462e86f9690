using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Unicode;
using Cluster.Membership;
using Cluster.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// Batches of locks at rest, to and from the bytes of <c>lockspace.proto</c>. Millions may be told after a death, so none of them
/// takes an object here. A batch with a conversion, a range or anything else unusual is left to the generated code.
/// </summary>
internal static class HoldingCodec
{
    /// <summary>Shorter messages are left to the generated code without a look.</summary>
    public const int LeastBytes = 1024;

    private const int HoldingField = 21;
    private const int Fixed = 1;
    private const int Delimited = 2;

    /// <summary>Encodes a message whose body these locks are; null for an unusual batch.</summary>
    public static byte[]? TryEncode(LockMessage message, ReadOnlySpan<AdoptedLock> locks)
    {
        Invariant.Check(locks.Length <= LockMessageCodec.MaxBatch, "a batch of locks fits one message");
        Span<int> sizes = stackalloc int[locks.Length];
        int all = 0;
        for (int at = 0; at < locks.Length; at++)
        {
            if (locks[at] is not { Requested: null, Range: null })
            {
                return null;
            }

            sizes[at] = SizeOf(locks[at]);
            all += FieldWriter.LengthOfMessage(1, sizes[at]);
        }

        byte[] bytes = new byte[FieldWriter.LengthOf(1, message.Generation.Value) + FieldWriter.LengthOf(2, message.Sequence)
            + FieldWriter.LengthOf(3, message.Acknowledged) + FieldWriter.LengthOfMessage(HoldingField, all)];
        var fields = new FieldWriter(bytes);
        fields.Write(1, message.Generation.Value);
        fields.Write(2, message.Sequence);
        fields.Write(3, message.Acknowledged);
        fields.BeginMessage(HoldingField, all);
        for (int at = 0; at < locks.Length; at++)
        {
            fields.BeginMessage(1, sizes[at]);
            Write(ref fields, locks[at]);
        }

        return bytes;
    }

    /// <summary>Decodes a message with such a body; null when it has another one, or was not written as it is here.</summary>
    /// <exception cref="LockMessageFormatException">A value is out of its bounds.</exception>
    public static LockMessage? TryDecode(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ulong generation = 0, sequence = 0, acknowledged = 0;
        while (fields.TryRead(out ulong tag))
        {
            if (tag == ((HoldingField << 3) | Delimited))
            {
                return fields.TryRead(out ReadOnlySpan<byte> body) && fields.IsAtEnd && sequence > 0
                    && ReadLocks(body) is { } locks
                    ? new LockMessage(new Generation(generation), sequence, acknowledged, new LockMessageBody.Holding(locks))
                    : null;
            }

            if (!(tag == 1 << 3 ? fields.TryRead(out generation)
                : tag == 2 << 3 ? fields.TryRead(out sequence)
                : tag == 3 << 3 && fields.TryRead(out acknowledged)))
            {
                break;
            }
        }

        return null;
    }

    private static List<AdoptedLock>? ReadLocks(ReadOnlySpan<byte> bytes)
    {
        var locks = new List<AdoptedLock>(LockMessageCodec.MaxBatch / 2);
        for (var fields = new FieldReader(bytes); !fields.IsAtEnd;)
        {
            BodyReader.CheckBatch(locks.Count + 1);
            if (!fields.TryRead(out ulong tag) || tag != ((1 << 3) | Delimited) || !fields.TryRead(out ReadOnlySpan<byte> one)
                || !TryAddLock(one, locks))
            {
                return null;
            }
        }

        return locks;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool TryAddLock(ReadOnlySpan<byte> bytes, List<AdoptedLock> locks)
    {
        ReadOnlySpan<byte> resource = default, value = default;
        ulong number = 0, token = 0, valueSequence = 0, parent = 0;
        uint granted = 0, operation = 0, flags = 0;
        for (var fields = new FieldReader(bytes); !fields.IsAtEnd;)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (1 << 3) | Delimited => fields.TryRead(out resource) && Utf8.IsValid(resource),
                2 << 3 => fields.TryRead(out number),
                3 << 3 => fields.TryRead(out granted),
                (4 << 3) | Fixed => fields.TryReadFixed(out token),
                5 << 3 => fields.TryRead(out operation),
                7 << 3 => fields.TryRead(out flags),
                (8 << 3) | Delimited => fields.TryRead(out value),
                9 << 3 => fields.TryRead(out valueSequence),
                10 << 3 => fields.TryRead(out parent),
                _ => false,
            };
            if (!isRead)
            {
                return false;
            }
        }

        string name = Encoding.UTF8.GetString(resource);
        locks.Add(BodyReader.Lock(name, number, granted, token, operation, null, flags, value, valueSequence, parent, null));
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int SizeOf(in AdoptedLock held) =>
        FieldWriter.LengthOf(1, held.Resource.Text)
        + FieldWriter.LengthOf(2, held.Number)
        + FieldWriter.LengthOf(3, (uint)held.Granted)
        + FieldWriter.LengthOfFixed(4, held.Token.Value)
        + FieldWriter.LengthOf(5, held.Operation)
        + FieldWriter.LengthOf(7, (uint)held.Flags)
        + (held.Value.IsNone ? 0 : FieldWriter.LengthOfMessage(8, held.Value.Length))
        + FieldWriter.LengthOf(9, held.ValueSequence)
        + FieldWriter.LengthOf(10, held.Parent);

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Write(ref FieldWriter fields, in AdoptedLock held)
    {
        fields.Write(1, held.Resource.Text);
        fields.Write(2, held.Number);
        fields.Write(3, (uint)held.Granted);
        fields.WriteFixed(4, held.Token.Value);
        fields.Write(5, held.Operation);
        fields.Write(7, (uint)held.Flags);
        fields.Write(8, held.Value.Span);
        fields.Write(9, held.ValueSequence);
        fields.Write(10, held.Parent);
    }
}
