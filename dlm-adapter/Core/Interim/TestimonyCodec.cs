using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Testimonies as bytes, for other members and for the next member on this node.</summary>
internal static class TestimonyCodec
{
    public static byte[] Encode(IEnumerable<Testimony> all) =>
        new Proto.Testimonies { All = { all.Select(Write) } }.ToByteArray();

    /// <exception cref="LockMessageFormatException">The bytes are malformed, or a value is out of its bounds.</exception>
    public static Testimony[] Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return [.. Proto.Testimonies.Parser.ParseFrom(bytes).All.Select(Read)];
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw new LockMessageFormatException($"{bytes.Length} bytes are not testimonies ({malformed.Message})", malformed);
        }
    }

    private static Proto.Testimony Write(Testimony given) => new()
    {
        Witness = given.Witness.Value,
        Generation = given.Generation.Value,
        Serial = given.Serial,
        Members = { given.Members.Select(m => new Proto.Participant { Id = m.Id.Value, Weight = (uint)m.Weight, Key = m.Key }) },
        Subjects = { given.Subjects.Select(member => member.Value) },
        Served = { given.Served.Select(member => member.Value) },
        Mastered = { given.Mastered.Select(root => root.Text) },
        Referrals = { given.Referrals.Select(each => new Proto.Referral { Root = each.Root.Text, Member = each.Member.Value }) },
        Locks = { given.Locks.Select(held => MoveCodec.Write(new MovedLock(held))) },
    };

    private static Testimony Read(Proto.Testimony wire) => new(new(wire.Witness), new(wire.Generation), wire.Serial)
    {
        Members = wire.Members.Any(each => each.Id == wire.Witness)
            ? [.. wire.Members.Select(each => (new MemberId(each.Id), Weight(each.Weight), each.Key))]
            : throw BodyReader.Bad("witness", wire.Witness),
        Subjects = [.. wire.Subjects.Select(member => new MemberId(member))],
        Served = [.. wire.Served.Select(member => new MemberId(member))],
        Mastered = [.. wire.Mastered.Select(BodyReader.Name)],
        Referrals = [.. wire.Referrals.Select(each => (BodyReader.Name(each.Root), new MemberId(each.Member)))],
        Locks = [.. wire.Locks.Select(held => MoveCodec.Read(held).Record)],
    };

    private static int Weight(uint value) =>
        value <= LockSpaceOptions.MaxWeight ? (int)value : throw BodyReader.Bad("weight", value);
}
