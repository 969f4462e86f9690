using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Testimonies as bytes, for other members and for the next member on this node.</summary>
internal static class TestimonyCodec
{
    private const int PieceEntries = 256;

    public static byte[] Encode(IEnumerable<Testimony> all) => Join(EncodeInPieces(all));

    /// <summary>Leaves out the members and subjects that repeat. Release 0.7.0 can't read this form.</summary>
    public static byte[] EncodeTogether(IEnumerable<Testimony> all)
    {
        Testimony[] ordered = [.. all.OrderBy(given => given.Generation)];
        return Join(ordered.SelectMany((given, place) => PiecesOf(given, place == 0 ? null : ordered[place - 1])));
    }

    private static byte[] Join(IEnumerable<byte[]> pieces)
    {
        List<byte> whole = [];
        foreach (byte[] piece in pieces)
        {
            whole.AddRange(piece);
        }

        return [.. whole];
    }

    /// <summary>
    /// The same bytes in small pieces. Protocol Buffers merges concatenated messages, so a large testimony never has to exist as
    /// one object for each lock, which the garbage collector would copy while all threads wait.
    /// </summary>
    public static IEnumerable<byte[]> EncodeInPieces(IEnumerable<Testimony> all) =>
        all.SelectMany(given => PiecesOf(given, null));

    /// <exception cref="LockMessageFormatException">The bytes are malformed, or a value is out of its bounds.</exception>
    public static Testimony[] Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Testimony? previous = null;
            return [.. Proto.Testimonies.Parser.ParseFrom(bytes).All.Select(wire => previous = Read(wire, previous))];
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw new LockMessageFormatException($"{bytes.Length} bytes are not testimonies ({malformed.Message})", malformed);
        }
    }

    private static IEnumerable<byte[]> PiecesOf(Testimony given, Testimony? previous) => Split(given, previous)
        .Select(piece => piece.ToByteArray()).Prepend(Prefix(Split(given, previous).Sum(piece => piece.CalculateSize())));

    private static byte[] Prefix(int length)
    {
        const int Field = Proto.Testimonies.AllFieldNumber;
        byte[] prefix = new byte[CodedOutputStream.ComputeTagSize(Field) + CodedOutputStream.ComputeLengthSize(length)];
        using CodedOutputStream output = new(prefix);
        output.WriteTag(Field, WireFormat.WireType.LengthDelimited);
        output.WriteLength(length);
        return prefix;
    }

    private static IEnumerable<Proto.Testimony> Split(Testimony given, Testimony? previous)
    {
        bool repeats = previous is not null
            && given.Members.SequenceEqual(previous.Members) && given.Subjects.SequenceEqual(previous.Subjects);
        Proto.Testimony head = WriteHead(repeats ? given with { Members = [], Subjects = [] } : given);
        head.RepeatsMembers = repeats;
        yield return head;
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

    private static Testimony Read(Proto.Testimony wire, Testimony? previous)
    {
        Testimony given = wire.RepeatsMembers && previous is not null
            ? Read(wire) with { Members = previous.Members, Subjects = previous.Subjects }
            : Read(wire);
        return Array.Exists(given.Members, each => each.Id == given.Witness)
            ? given
            : throw BodyReader.Bad("witness", wire.Witness);
    }

    private static Testimony Read(Proto.Testimony wire) => new(new(wire.Witness), new(wire.Generation), wire.Serial)
    {
        Members = [.. wire.Members.Select(each => (new MemberId(each.Id), Weight(each.Weight), each.Key))],
        Subjects = [.. wire.Subjects.Select(member => new MemberId(member))],
        Served = [.. wire.Served.Select(member => new MemberId(member))],
        Mastered = [.. wire.Mastered.Select(BodyReader.Name)],
        Referrals = [.. wire.Referrals.Select(each => (BodyReader.Name(each.Root), new MemberId(each.Member)))],
        Locks = [.. wire.Locks.Select(held => MoveCodec.Read(held).Record)],
    };

    private static int Weight(uint value) =>
        value <= LockSpaceOptions.MaxWeight ? (int)value : throw BodyReader.Bad("weight", value);
}
