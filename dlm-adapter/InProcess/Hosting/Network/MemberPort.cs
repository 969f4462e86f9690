using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>One member's way to the other members of its lock space. All but what the network reports is called under
/// the host's gate.</summary>
internal sealed class MemberPort(MemberNetwork network, MemberId self, IMemberPortReceiver receiver)
{
    // Short messages are written side by side into a block, which takes half the bytes of an object for each.
    private const int MaxPackedBytes = 160;
    private const int BlockBytes = 2048;

    // With more callers than this about to continue on the loop, their messages share a write.
    private const int FewCallers = 4;

    private readonly Dictionary<MemberId, SharedLink> _links = [];

    // The members on the same in-memory link. They have no entry above.
    private readonly Dictionary<MemberId, Inbox> _inboxes = [];

    // What was queued for them has still to be sent. A link may be listed again, and its second flush finds nothing.
    private readonly List<SharedLink> _unsent = [];

    private Dictionary<MemberId, LinkAddress> _peers = [];
    private byte[] _block = [];
    private int _packed;

    // Member numbers are log positions: a member that joins later has a greater one.
    private ulong _newestMember;

    public MemberId Self { get; } = self;

    /// <summary>Links to these members and to no others: by TLS where both ends have a fingerprint, else plain.</summary>
    public void SetMembers(IReadOnlyList<GroupMember> members)
    {
        bool hasKey = members.Any(m => m.Id == Self && m.KeyFingerprint.Length > 0);
        Dictionary<MemberId, LinkAddress> before = _peers;
        SetPeers(members.Where(m => m.Id != Self).ToDictionary(
            m => m.Id,
            m => new LinkAddress(m.Node, m.Endpoint, hasKey && m.KeyFingerprint.Length > 0 ? m.KeyFingerprint : null)));
        foreach (GroupMember member in members)
        {
            _newestMember = Math.Max(_newestMember, member.Id.Value);
            if (member.Id != Self && network.Inbox?.Find(member) is { } inbox)
            {
                _inboxes.Add(member.Id, inbox);
            }
            else if (_peers.TryGetValue(member.Id, out LinkAddress peer) && !_links.ContainsKey(member.Id)
                && network.Borrow(member, peer, this) is { } link)
            {
                _links.Add(member.Id, link);
            }
        }

        foreach ((MemberId id, LinkAddress address) in _peers)
        {
            if (before.TryGetValue(id, out LinkAddress former) && former != address)
            {
                receiver.Reconnected(id);
            }
        }

        receiver.MembersChanged();
    }

    /// <summary>Whether a frame's connection belongs to the member that the frame names.</summary>
    public SenderCheck Check(in ClaimedSender sender)
    {
        if (!_peers.TryGetValue(sender.Member, out LinkAddress peer))
        {
            return sender.Member.Value > _newestMember ? SenderCheck.TooEarly : SenderCheck.Departed;
        }

        if (peer.Node.Value != sender.Node)
        {
            return SenderCheck.Mismatch;
        }

        if (sender.IsInMemory)
        {
            return SenderCheck.Matches;
        }

        // A later start may give a member a fingerprint, but never changes or removes one.
        return peer.Key == sender.Key ? SenderCheck.Matches : peer.Key is null ? SenderCheck.TooEarly : SenderCheck.Mismatch;
    }

    /// <summary>Queues a message: as it is for a member on the same in-memory link, else encoded.</summary>
    public void Queue(in OutgoingMessage message)
    {
        if (_inboxes.TryGetValue(message.To, out Inbox? inbox))
        {
            network.Inbox!.Send(Self, inbox, message);
        }
        else
        {
            TryQueue(message.To, new EncodedMessage(message.Message));
        }
    }

    /// <summary>
    /// Queues a message to a member, to be sent with the next <see cref="Flush"/>; false when it was dropped: no such member, or too much waits.
    /// </summary>
    public bool TryQueue(MemberId to, in EncodedMessage message)
    {
        if (!_links.TryGetValue(to, out SharedLink? link))
        {
            return false;
        }

        if (_unsent.Count == 0 || _unsent[^1] != link)
        {
            _unsent.Add(link);
        }

        int length = MemberNetwork.HeaderBytes + message.Length;
        if (length > MaxPackedBytes)
        {
            return link.TryQueue(new MemberFrame(to, Self, message));
        }

        if (_packed + length > _block.Length)
        {
            (_block, _packed) = (GC.AllocateUninitializedArray<byte>(BlockBytes), 0);
        }

        MemberFrame.Write(to, Self, message, _block.AsSpan(_packed, length));
        _packed += length;
        return link.TryQueue(_block.AsMemory(_packed - length, length));
    }

    /// <summary>Sends what is queued; the network's readers leave that to the end of their loop's turn.</summary>
    /// <param name="now">On this thread as far as that needs no waiting; else by another, together with what comes until then.</param>
    /// <param name="mayBeCarried">
    /// A caller on the loop leaves it to its next write, or to the end of its turn, which it loses if it takes long.
    /// </param>
    public void Flush(bool now, bool mayBeCarried = false)
    {
        foreach (SharedLink link in _unsent)
        {
            if (network.Loop is { HasTurn: true } loop
                && (!now || mayBeCarried || loop.IsInReader || loop.QueuedWork > FewCallers))
            {
                link.FlushAfterTurn(loop);
            }
            else if (now)
            {
                link.Flush();
            }
            else
            {
                link.FlushSoon();
            }
        }

        _unsent.Clear();
    }

    /// <summary>Why a member cannot be reached; null when nothing is known against it.</summary>
    public string? TroubleWith(MemberId member) => _links.TryGetValue(member, out SharedLink? link) ? link.LastError : null;

    /// <summary>The silent members whose silence no <see cref="LinkReopening"/> explains.</summary>
    public IReadOnlyList<MemberId> UnreachableAmong(IReadOnlyList<MemberId> silent) =>
        silent.Count == 0 ? silent : [.. silent.Where(member => _links.GetValueOrDefault(member) is not { IsReopening: true })];

    /// <summary>Ends receiving and returns the links.</summary>
    public void Close()
    {
        network.Remove(this);
        SetPeers([]);
    }

    internal void CaughtUp() => receiver.CaughtUp();

    internal void Receive(ClaimedSender from, ReadOnlyMemory<byte> message) => receiver.Received(from, message);

    internal void Reconnected(MemberId member) => receiver.Reconnected(member);

    /// <summary>Returns the links that don't lead to these peers, and has the network admit exactly these.</summary>
    private void SetPeers(Dictionary<MemberId, LinkAddress> peers)
    {
        _peers = peers;
        _inboxes.Clear();
        foreach ((MemberId id, SharedLink link) in _links.Where(l => peers.GetValueOrDefault(l.Key) != l.Value.Address).ToList())
        {
            _links.Remove(id);
            link.Flush(); // The end of the turn would come too late.
            network.Return(link, this, id);
        }

        network.Expect(this, [.. peers.Values]);
    }
}
