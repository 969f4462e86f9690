using System.Text;
using Cluster.Membership;
using Cluster.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// The three messages that a new name costs, for <see cref="FrequentWriter"/> and <see cref="FrequentReader"/>. Each is a name
/// and up to two numbers.
/// </summary>
internal static class DirectoryCodec
{
    // Their fields in LockSpaceMessage, as tags of a nested message.
    public const ulong LookupTag = (10 << 3) | 2;
    public const ulong MasterIsTag = (11 << 3) | 2;
    public const ulong ForgetTag = (12 << 3) | 2;

    /// <summary>Null for any other body.</summary>
    public static int? LengthOf(LockMessageBody body) =>
        PartsOf(body) is { } parts ? FieldWriter.LengthOfMessage(parts.Field, parts.Length) : null;

    public static void Write(LockMessageBody body, ref FieldWriter fields)
    {
        Parts parts = PartsOf(body)!.Value;
        fields.BeginMessage(parts.Field, parts.Length);
        fields.Write(1, parts.Name.Text);
        fields.Write(2, parts.Second);
        fields.Write(3, parts.Third);
    }

    /// <summary>Null for anything unusual.</summary>
    public static LockMessageBody? TryRead(ulong bodyTag, ReadOnlySpan<byte> bytes)
    {
        var fields = new FieldReader(bytes);
        ReadOnlySpan<byte> resource = default;
        ulong second = 0, third = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (1 << 3) | 2 => fields.TryRead(out resource) && Ascii.IsValid(resource),
                2 << 3 => fields.TryRead(out second),
                3 << 3 => fields.TryRead(out third),
                _ => false,
            };
            if (!isRead)
            {
                return null;
            }
        }

        return !ResourceName.TryCreate(Encoding.ASCII.GetString(resource), out ResourceName name) ? null : bodyTag switch
        {
            LookupTag => new LockMessageBody.Lookup(name) { IsUnused = second != 0 },
            MasterIsTag when second > 0 && third <= FencingToken.MaxCounter =>
                new LockMessageBody.MasterIs(name, new MemberId(second), third),
            ForgetTag when second <= FencingToken.MaxCounter => new LockMessageBody.Forget(name, second),
            _ => null,
        };
    }

    private static Parts? PartsOf(LockMessageBody body) => body switch
    {
        LockMessageBody.Lookup lookup => new Parts(LookupTag, lookup.Resource, lookup.IsUnused ? 1U : 0),
        LockMessageBody.MasterIs found => new Parts(MasterIsTag, found.Resource, found.Master.Value, found.TokenFloor),
        LockMessageBody.Forget forget => new Parts(ForgetTag, forget.Resource, forget.TokenFloor),
        _ => null,
    };

    private readonly record struct Parts(ulong Tag, ResourceName Name, ulong Second = 0, ulong Third = 0)
    {
        public int Field => (int)(Tag >> 3);

        public int Length =>
            FieldWriter.LengthOf(1, Name.Text) + FieldWriter.LengthOf(2, Second) + FieldWriter.LengthOf(3, Third);
    }
}
