using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// The testimonies that this member has given, inherited or received. In the first phase of an interim recovery each member
/// sends its own collection to the others, so all that complete the recovery have the same. In a large lock space the
/// coordinator relays them.
/// </summary>
internal sealed class Testimonies(LockSpaceView view, ReliableChannel channel)
{
    private const int PartBytes = 16 * 1024;

    private readonly List<(Testimony Given, MemberId[] KnownTo)> _all = [];
    private readonly Dictionary<MemberId, TestimonyReader> _arriving = [];
    private bool _isChanged;

    public IEnumerable<Testimony> All => _all.Select(each => each.Given);

    public void Add(Testimony given)
    {
        Learn(given);
        _isChanged = true;
    }

    /// <exception cref="LockMessageFormatException">The bytes are not testimonies; nothing was added.</exception>
    public void Load(ReadOnlySpan<byte> bytes) => Array.ForEach(TestimonyCodec.Decode(bytes), Learn);

    /// <summary>All of them, if they have changed since the last call.</summary>
    public Testimony[]? TakeChanged()
    {
        if (!_isChanged)
        {
            return null;
        }

        _isChanged = false;
        return [.. All];
    }

    public void BeginGeneration()
    {
        _arriving.Clear();
        _isChanged |= _all.RemoveAll(each => !view.Unfenced.Any(each.Given.Concerns)) > 0;
    }

    /// <summary>A walk that sends those that it has now and that no coordinator relays.</summary>
    public IEnumerable<int> SendToPeers() => _all.FindAll(each => !IsRelayed(each.Given))
        .SelectMany(each => Send([each.Given], [.. view.Peers.Except(each.KnownTo)], isOwnDeclaration: false));

    /// <summary>A walk that sends the rest together, to the coordinator or from it.</summary>
    public IEnumerable<int> Relay(MemberId[] peers)
    {
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.RelayNoTestimonies) && view.Self == view.MemberIds[0])
        {
            return [];
        }

        return _all.FindAll(each => IsRelayed(each.Given)).GroupBy(each => each.KnownTo, each => each.Given)
            .SelectMany(together => Send(together, [.. peers.Except(together.Key)], isOwnDeclaration: false));
    }

    /// <summary>A walk that encodes and sends them.</summary>
    public IEnumerable<int> Send(IEnumerable<Testimony> together, MemberId[] peers, bool isOwnDeclaration)
    {
        if (peers.Length == 0)
        {
            yield break;
        }

        List<byte> unsent = [];
        foreach (byte[] piece in TestimonyCodec.EncodeTogether(together))
        {
            unsent.AddRange(piece);
            while (unsent.Count > PartBytes)
            {
                SendPart(PartBytes);
            }

            yield return 0;
        }

        SendPart(unsent.Count);

        void SendPart(int length)
        {
            byte[] part = new byte[length];
            unsent.CopyTo(0, part, 0, length);
            unsent.RemoveRange(0, length);
            foreach (MemberId peer in peers)
            {
                channel.Send(peer, new LockMessageBody.TestimonyPart(part, IsLast: unsent.Count == 0, isOwnDeclaration));
            }
        }
    }

    public void Receive(MemberId from, LockMessageBody.TestimonyPart part)
    {
        if (view.State != LockSpaceState.Recovering || view.Unfenced.Count == 0)
        {
            return;
        }

        _arriving.TryAdd(from, new TestimonyReader());
        _arriving[from].Add(part.Bytes.Span);
        if (part.IsLast && _arriving.Remove(from, out TestimonyReader? whole))
        {
            Array.ForEach(whole.Finish(), Learn);
        }
    }

    /// <summary>Every member has passed the first phase, so every member has them all.</summary>
    public void CompleteGeneration()
    {
        for (int i = 0; i < _all.Count; i++)
        {
            _isChanged |= _all[i].KnownTo.Length == 0;
            _all[i] = (_all[i].Given, view.MemberIds);
        }
    }

    // Long ones go directly, or the coordinator alone would have to send every name of the lock space to every member.
    private bool IsRelayed(Testimony given) => view.MeshLimit.IsExceeded
        && given.Mastered.Count + given.Referrals.Count + given.Locks.Count <= view.MeshLimit.MaxRelayedEntries;

    private void Learn(Testimony given)
    {
        int place = _all.FindIndex(each => each.Given.Witness == given.Witness && each.Given.Generation == given.Generation);
        if (place < 0)
        {
            _all.Add((given, []));
        }
        else if (_all[place].Given.Serial < given.Serial)
        {
            _all[place] = (given, []);
        }
    }
}
