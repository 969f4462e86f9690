using System.Text;
using Cluster.Membership;
using Cluster.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// Reads what <see cref="FrequentWriter"/> writes. Whatever is unusual about a message (a field unknown here, a value out of its bounds, a name that is
/// not all ASCII) is left to Protocol Buffers and <see cref="BodyReader"/>, which also say what is wrong with it.
/// </summary>
internal static class FrequentReader
{
    // Their fields in LockSpaceMessage.
    public const int Request = 13;
    public const int Unlock = 16;
    public const int Completed = 17;

    // Fields with what kind of value follows: 0 a number, 1 eight bytes, 2 a text or a message.
    private const ulong RequestTag = (Request << 3) | 2;
    private const ulong UnlockTag = (Unlock << 3) | 2;
    private const ulong CompletedTag = (Completed << 3) | 2;

    /// <summary>Null when it is for the others.</summary>
    public static LockMessage? TryRead(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ulong generation = 0, sequence = 0, acknowledged = 0;
        LockMessageBody? body = null;
        while (!fields.IsAtEnd)
        {
            if (body is not null || !fields.TryRead(out ulong tag))
            {
                return null; // the body is the last field; twice in a message it would be both of them together
            }

            bool isRead = tag switch
            {
                1 << 3 => fields.TryRead(out generation),
                2 << 3 => fields.TryRead(out sequence),
                3 << 3 => fields.TryRead(out acknowledged),
                RequestTag or UnlockTag or CompletedTag => fields.TryRead(out ReadOnlySpan<byte> inner) && (body = ReadBody(tag, inner)) is not null,
                DirectoryCodec.LookupTag or DirectoryCodec.MasterIsTag or DirectoryCodec.ForgetTag =>
                    fields.TryRead(out ReadOnlySpan<byte> inner) && (body = DirectoryCodec.TryRead(tag, inner)) is not null,
                _ => false,
            };
            if (!isRead)
            {
                return null;
            }
        }

        return (sequence == 0) == (body is null) ? new LockMessage(new Generation(generation), sequence, acknowledged, body) : null;
    }

    private static LockMessageBody? ReadBody(ulong tag, ReadOnlySpan<byte> bytes) => tag switch
    {
        RequestTag => ReadRequest(bytes),
        UnlockTag => ReadUnlock(bytes),
        _ => ReadCompleted(bytes),
    };

    private static LockMessageBody.Request? ReadRequest(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ReadOnlySpan<byte> resource = default;
        ulong number = 0, operation = 0, mode = 0, flags = 0, parent = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (1 << 3) | 2 => fields.TryRead(out resource),
                2 << 3 => fields.TryRead(out number),
                3 << 3 => fields.TryRead(out operation),
                4 << 3 => fields.TryRead(out mode),
                5 << 3 => fields.TryRead(out flags),
                6 << 3 => fields.TryRead(out parent),
                _ => false,
            };
            if (!isRead)
            {
                return null;
            }
        }

        bool isUsual = IsOperation(number, operation) && IsMode(mode) && AreFlags(flags) && Ascii.IsValid(resource);
        return isUsual && ResourceName.TryCreate(Encoding.ASCII.GetString(resource), out ResourceName name)
            ? new LockMessageBody.Request(name, number, (uint)operation, (LockMode)mode, (LockFlags)flags) { Parent = parent }
            : null;
    }

    private static LockMessageBody.Unlock? ReadUnlock(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ulong number = 0, flags = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                1 << 3 => fields.TryRead(out number),
                2 << 3 => fields.TryRead(out flags),
                _ => false,
            };
            if (!isRead)
            {
                return null;
            }
        }

        return number > 0 && AreFlags(flags) ? new LockMessageBody.Unlock(number) { Flags = (LockFlags)flags } : null;
    }

    private static LockMessageBody.Completed? ReadCompleted(ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ulong number = 0, operation = 0, status = 0, mode = 0, token = 0, demoted = 0, valueSequence = 0, valueNotValid = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                1 << 3 => fields.TryRead(out number),
                2 << 3 => fields.TryRead(out operation),
                3 << 3 => fields.TryRead(out status),
                4 << 3 => fields.TryRead(out mode),
                (5 << 3) | 1 => fields.TryReadFixed(out token),
                6 << 3 => fields.TryRead(out demoted),
                9 << 3 => fields.TryRead(out valueSequence),
                10 << 3 => fields.TryRead(out valueNotValid),
                _ => false,
            };
            if (!isRead)
            {
                return null;
            }
        }

        return IsOperation(number, operation) && IsMode(mode) && status <= (ulong)LockStatus.Deadlock
            ? new LockMessageBody.Completed(number, (uint)operation, (LockStatus)status, (LockMode)mode, new FencingToken(token), demoted != 0)
            {
                ValueSequence = valueSequence,
                ValueNotValid = valueNotValid != 0,
            }
            : null;
    }

    private static bool IsOperation(ulong number, ulong operation) => number > 0 && operation is > 0 and <= uint.MaxValue;

    private static bool IsMode(ulong mode) => mode <= (ulong)LockMode.EX;

    private static bool AreFlags(ulong flags) => (flags & ~(ulong)BodyReader.CarriedFlags) == 0;
}
