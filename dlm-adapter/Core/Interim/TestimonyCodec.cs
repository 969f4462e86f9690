using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Testimonies as bytes, for other members and for the next member on this node.</summary>
internal static class TestimonyCodec
{
    private const int PieceEntries = 256;

    /// <summary>
    /// The bytes in pieces, with an empty piece for each visit of an entry. Leaves out the members and subjects that repeat, so
    /// release 0.7.0 can read it only if it is one testimony.
    /// </summary>
    public static IEnumerable<byte[]> EncodeTogether(IEnumerable<Testimony> all)
    {
        Testimony[] ordered = [.. all.OrderBy(given => given.Generation)];
        return ordered.SelectMany((given, place) => PiecesOf(given, place == 0 ? null : ordered[place - 1]));
    }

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
    public static IEnumerable<byte[]> EncodeInPieces(IEnumerable<Testimony> all) =>
        all.SelectMany(given => PiecesOf(given, null)).Where(piece => piece.Length > 0);

    /// <exception cref="LockMessageFormatException">The bytes are malformed, or a value is out of its bounds.</exception>
    public static Testimony[] Decode(ReadOnlySpan<byte> bytes)
    {
        TestimonyReader reader = new();
        reader.Add(bytes);
        return reader.Finish();
    }

    // The length comes first, so it takes two passes.
    private static IEnumerable<byte[]> PiecesOf(Testimony given, Testimony? previous)
    {
        int length = 0;
        foreach (Proto.Testimony piece in Split(given, previous))
        {
            length += piece.CalculateSize();
            foreach (byte[] visit in VisitsOf(piece))
            {
                yield return visit;
            }
        }

        yield return Prefix(length);
        foreach (byte[] bytes in Split(given, previous).SelectMany(piece => VisitsOf(piece).Append(piece.ToByteArray())))
        {
            yield return bytes;
        }
    }

    private static IEnumerable<byte[]> VisitsOf(Proto.Testimony piece) =>
        Enumerable.Repeat<byte[]>([], piece.Mastered.Count + piece.Referrals.Count + piece.Locks.Count);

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
}
