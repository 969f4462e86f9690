using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Testimonies as bytes, for other members and for the next member on this node.</summary>
internal static class TestimonyCodec
{
    private const int PieceEntries = 256;

    public static byte[] Encode(IEnumerable<Testimony> all)
    {
        List<byte> whole = [];
        foreach (byte[] piece in EncodeInPieces(all))
        {
            whole.AddRange(piece);
        }

        return [.. whole];
    }

    /// <summary>
    /// The same bytes in small pieces. Protocol Buffers merges concatenated messages, so a large testimony never has to exist as
    /// one object for each lock, which the garbage collector would copy while all threads wait.
    /// </summary>
    public static IEnumerable<byte[]> EncodeInPieces(IEnumerable<Testimony> all) => all.SelectMany(given =>
        Split(given).Select(piece => piece.ToByteArray()).Prepend(Prefix(Split(given).Sum(piece => piece.CalculateSize()))));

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

    private static byte[] Prefix(int length)
    {
        const int Field = Proto.Testimonies.AllFieldNumber;
        byte[] prefix = new byte[CodedOutputStream.ComputeTagSize(Field) + CodedOutputStream.ComputeLengthSize(length)];
        using CodedOutputStream output = new(prefix);
        output.WriteTag(Field, WireFormat.WireType.LengthDelimited);
        output.WriteLength(length);
        return prefix;
    }

    private static IEnumerable<Proto.Testimony> Split(Testimony given)
    {
        yield return WriteHead(given);
        foreach (ResourceName[] roots in given.Mastered.Chunk(PieceEntries))
        {
            yield return new() { Mastered = { roots.Select(root => root.Text) } };
        }

        foreach ((ResourceName Root, MemberId Member)[] some in given.Referrals.Chunk(PieceEntries))
        {
            yield return new()
            {
                Referrals = { some.Select(each => new Proto.Referral { Root = each.Root.Text, Member = each.Member.Value }) },
            };
        }

        foreach (Proto.MovedLock[] locks in given.Locks.Select(held => MoveCodec.Write(new MovedLock(held))).Chunk(PieceEntries))
        {
            yield return new() { Locks = { locks } };
        }
    }

    private static Proto.Testimony WriteHead(Testimony given) => new()
    {
        Witness = given.Witness.Value,
        Generation = given.Generation.Value,
        Serial = given.Serial,
        Members = { given.Members.Select(m => new Proto.Participant { Id = m.Id.Value, Weight = (uint)m.Weight, Key = m.Key }) },
        Subjects = { given.Subjects.Select(member => member.Value) },
        Served = { given.Served.Select(member => member.Value) },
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
