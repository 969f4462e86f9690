using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>One member's way to the other members of its lock space. All but what the network reports is called under
/// the host's gate.</summary>
internal sealed class MemberPort(MemberNetwork network, MemberId self, IMemberPortReceiver receiver)
{
    private readonly SortedDictionary<MemberId, SharedLink> _links = [];

    // What was queued for them has still to be sent. There are few, mostly one.
    private readonly List<SharedLink> _unsent = [];

    public MemberId Self { get; } = self;

    /// <summary>Links to these members and to no others.</summary>
    public void SetMembers(IReadOnlyList<GroupMember> members)
    {
        List<MemberId> gone = [.. _links.Keys.Except(members.Select(m => m.Id))];
        foreach (MemberId id in gone)
        {
            _links.Remove(id, out SharedLink? link);
            network.Return(link!, this, id);
        }

        foreach (GroupMember member in members)
        {
            if (member.Id != Self && !_links.ContainsKey(member.Id) && network.Borrow(member, this) is { } link)
            {
                _links.Add(member.Id, link);
            }
        }
    }

    /// <summary>
    /// Queues a message to a member, to be sent with the next <see cref="Flush"/>; false when it was dropped: no such member, or too much waits.
    /// </summary>
    public bool TryQueue(MemberId to, EncodedMessage message)
    {
        if (!_links.TryGetValue(to, out SharedLink? link))
        {
            return false;
        }

        if (!_unsent.Contains(link))
        {
            _unsent.Add(link);
        }

        return link.TryQueue(new MemberFrame(to, Self, message));
    }

    /// <summary>Sends what is queued.</summary>
    /// <param name="now">On this thread as far as that needs no waiting; else by another, together with what comes until then.</param>
    public void Flush(bool now)
    {
        foreach (SharedLink link in _unsent)
        {
            if (now)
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

    /// <summary>Ends receiving and returns the links.</summary>
    public void Close()
    {
        network.Remove(this);
        SetMembers([]);
    }

    internal void CaughtUp() => receiver.CaughtUp();

    internal void Receive(MemberId from, ReadOnlyMemory<byte> message) => receiver.Received(from, message);

    internal void Reconnected(MemberId member) => receiver.Reconnected(member);
}
