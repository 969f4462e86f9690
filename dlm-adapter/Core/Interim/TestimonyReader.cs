using System.Runtime.InteropServices;
using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// Decodes testimonies as their bytes arrive, cut anywhere. Both methods throw <see cref="LockMessageFormatException"/> if the
/// bytes are malformed, or a value is out of its bounds.
/// </summary>
internal sealed class TestimonyReader
{
    private const ulong TestimonyTag = (Proto.Testimonies.AllFieldNumber << 3) | 2;

    private readonly List<byte> _unread = [];
    private readonly List<Testimony> _whole = [];
    private Unfinished? _open;

    public void Add(ReadOnlySpan<byte> bytes)
    {
        _unread.AddRange(bytes);
        ReadOnlySpan<byte> rest = CollectionsMarshal.AsSpan(_unread);
        while (ReadField(rest) is > 0 and int taken)
        {
            rest = rest[taken..];
            if (_open is { BytesLeft: 0 })
            {
                _whole.Add(_open.Close(_whole.Count == 0 ? null : _whole[^1]));
                _open = null;
            }
        }

        _unread.RemoveRange(0, _unread.Count - rest.Length);
    }

    public Testimony[] Finish() => _open is null && _unread.Count == 0 ? [.. _whole] : throw Malformed("they are cut short");

    private static LockMessageFormatException Malformed(string why) => new($"the bytes are not testimonies ({why})");

    private static bool TryReadVarint(ReadOnlySpan<byte> bytes, ref int at, out ulong value)
    {
        value = 0;
        for (int shift = 0; at < bytes.Length; shift += 7)
        {
            byte next = shift < 64 ? bytes[at++] : throw Malformed("a number is too long");
            value |= (next & 0x7FUL) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }

    // Returns how many bytes it has taken: none if it needs more.
    private int ReadField(ReadOnlySpan<byte> bytes)
    {
        int head = 0;
        ulong number = 0;
        if (!TryReadVarint(bytes, ref head, out ulong tag))
        {
            return 0;
        }

        var type = (WireFormat.WireType)(tag & 7);
        bool hasNumber = type is WireFormat.WireType.Varint or WireFormat.WireType.LengthDelimited;
        if (hasNumber && !TryReadVarint(bytes, ref head, out number))
        {
            return 0;
        }

        int length = type switch
        {
            _ when tag < 8 => throw Malformed("a field has no number"),
            WireFormat.WireType.Varint => 0,
            WireFormat.WireType.Fixed32 => 4,
            WireFormat.WireType.Fixed64 => 8,
            WireFormat.WireType.LengthDelimited when number <= int.MaxValue => (int)number,
            _ => throw Malformed("a field has a bad type or length"),
        };
        if (_open is null && tag == TestimonyTag)
        {
            _open = new Unfinished(length);
            return head;
        }

        if (length > bytes.Length - head)
        {
            return 0;
        }

        _open?.Merge(bytes[..(head + length)]); // Outside a testimony it is an unknown field.
        return head + length;
    }

    private sealed class Unfinished(int length)
    {
        private readonly Proto.Testimony _wire = new();
        private readonly BlockList<ResourceName> _mastered = new();
        private readonly BlockList<(ResourceName Root, MemberId Member)> _referrals = new();
        private readonly BlockList<LockRecord> _locks = new();

        public int BytesLeft { get; private set; } = length;

        public void Merge(ReadOnlySpan<byte> oneField)
        {
            BytesLeft -= oneField.Length <= BytesLeft ? oneField.Length : throw Malformed("a field exceeds its testimony");
            try
            {
                _wire.MergeFrom(oneField);
            }
            catch (InvalidProtocolBufferException malformed)
            {
                throw Malformed(malformed.Message);
            }

            if (_wire.Mastered.Count > 0)
            {
                _mastered.Add(BodyReader.Name(_wire.Mastered[0]));
                _wire.Mastered.Clear();
            }
            else if (_wire.Referrals.Count > 0)
            {
                _referrals.Add((BodyReader.Name(_wire.Referrals[0].Root), new MemberId(_wire.Referrals[0].Member)));
                _wire.Referrals.Clear();
            }
            else if (_wire.Locks.Count > 0)
            {
                _locks.Add(MoveCodec.Read(_wire.Locks[0]).Record);
                _wire.Locks.Clear();
            }
        }

        public Testimony Close(Testimony? previous)
        {
            Testimony given = new(new(_wire.Witness), new(_wire.Generation), _wire.Serial)
            {
                Members = [.. _wire.Members.Select(each => (new MemberId(each.Id), Weight(each.Weight), each.Key))],
                Subjects = [.. _wire.Subjects.Select(member => new MemberId(member))],
                Served = [.. _wire.Served.Select(member => new MemberId(member))],
                Mastered = _mastered,
                Referrals = _referrals,
                Locks = _locks,
            };
            if (_wire.RepeatsMembers && previous is not null)
            {
                given = given with { Members = previous.Members, Subjects = previous.Subjects };
            }

            return Array.Exists(given.Members, each => each.Id == given.Witness)
                ? given
                : throw BodyReader.Bad("witness", _wire.Witness);
        }

        private static int Weight(uint value) =>
            value <= LockSpaceOptions.MaxWeight ? (int)value : throw BodyReader.Bad("weight", value);
    }
}
