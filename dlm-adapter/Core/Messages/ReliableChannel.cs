using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Carries messages to and from the other members, each once and in order, over connections that may break. A message of a
/// generation that has not started here waits for that start, with everything behind it. It does not look into a message.
/// </summary>
internal sealed class ReliableChannel(LockSpaceView view)
{
    // Senders that are not members yet: they learnt of a start before this member did.
    private const int MaxEarlySenders = 1024;

    // Members acknowledge what they get within milliseconds.
    private static readonly TimeSpan SilenceWorthTelling = TimeSpan.FromSeconds(1);

    // Every message looks its link up in the first. The second has the same links, for going through them.
    private readonly Dictionary<MemberId, PeerLink> _links = [];
    private readonly List<PeerLink> _all = [];
    private readonly List<PeerLink> _active = [];
    private bool _acknowledgesAtOnce;

    /// <summary>The links on which either end owes an acknowledgement, or has owed one since the last tick.</summary>
    public IReadOnlyList<PeerLink> Active => _active;

    public long MessagesSent { get; private set; }

    public long MessagesReceived { get; private set; }

    /// <summary>Drops the links of departed members, and makes those of new ones.</summary>
    public void BeginGeneration()
    {
        foreach (PeerLink link in _all.ToArray())
        {
            // Who has sent something of a later generation is no departed member but one that joins then.
            bool joinsLater = link.Early.TryPeek(out LockMessage early) && early.Generation > view.Generation;
            if (!view.IsMember(link.Peer) && !joinsLater)
            {
                _links.Remove(link.Peer);
                _all.Remove(link);
                _active.Remove(link);
            }
        }

        foreach (MemberId peer in view.Peers)
        {
            if (_links.TryGetValue(peer, out PeerLink? link))
            {
                link.HeldBack.Clear(); // asked when the recovery is over
            }
            else
            {
                AddLink(peer);
            }
        }
    }

    public bool IsLinked(MemberId peer) => _links.ContainsKey(peer);

    public PeerLink? LinkTo(MemberId peer) => _links.GetValueOrDefault(peer);

    /// <summary>Nothing more is sent to these departed members, or taken from them.</summary>
    public void Disconnect(MemberId[] departed)
    {
        _all.RemoveAll(link => departed.Contains(link.Peer));
        _active.RemoveAll(link => departed.Contains(link.Peer));
        Array.ForEach(departed, peer => _links.Remove(peer));
    }

    public void Clear()
    {
        _links.Clear();
        _all.Clear();
        _active.Clear();
    }

    public void Send(MemberId to, LockMessageBody body)
    {
        Invariant.Check(to != view.Self, "a member does not send messages to itself");
        if (!_links.TryGetValue(to, out PeerLink? link))
        {
            return; // it has departed: nothing is owed to it
        }

        var sent = new PeerLink.Unacknowledged(++link.LastSent, view.Generation, body);
        if (link.Outbox.Count == 0)
        {
            Activate(link);
            link.SilentSince = view.Now;
            link.ResendAt = view.Now + view.Options.RetransmitAfter;
            view.Arm(link.ResendAt);
        }

        link.Outbox.Enqueue(sent);
        Emit(link, sent);
    }

    public void SendToPeers(LockMessageBody body)
    {
        foreach (MemberId peer in view.Peers)
        {
            Send(peer, body);
        }
    }

    /// <summary>Sends everything again that the peer has not acknowledged.</summary>
    /// <remarks>Releases are never held back, so any number may wait. Those beyond the window follow in parts.</remarks>
    public void ResendAll(MemberId peer)
    {
        if (_links.TryGetValue(peer, out PeerLink? link))
        {
            Resend(link, Math.Max(view.Options.MaxUnacknowledged, PeerLink.ResendOnTimeout));
        }
    }

    /// <summary>A member that is slower than its askers slows them down: true when the lock has to wait for its turn.</summary>
    public bool TryHoldBack(MemberId to, ulong lockNumber)
    {
        if (!_links.TryGetValue(to, out PeerLink? link) || (link.HeldBack.Count == 0 && HasRoom(link)))
        {
            return false;
        }

        link.HeldBack.Enqueue(lockNumber);
        return true;
    }

    /// <summary>The next lock that was held back, while the link has room for it.</summary>
    public bool TryLetGo(PeerLink link, out ulong lockNumber)
    {
        lockNumber = 0;
        return HasRoom(link) && link.HeldBack.TryDequeue(out lockNumber);
    }

    /// <summary>The link on which a message of this generation arrives; null when it is to be dropped.</summary>
    public PeerLink? LinkFrom(MemberId from, Generation generation)
    {
        if (!_links.TryGetValue(from, out PeerLink? link))
        {
            if (generation <= view.Generation || _links.Count - view.Members.Count >= MaxEarlySenders)
            {
                return null; // a departed member's: too late
            }

            link = AddLink(from);
        }

        return link;
    }

    /// <summary>True when the peer has acknowledged something new.</summary>
    public bool TakeAcknowledgement(PeerLink link, ulong sequence)
    {
        if (!link.Acknowledge(sequence))
        {
            return false;
        }

        link.SilentSince = view.Now;
        link.ResendAt = view.Now + view.Options.RetransmitAfter;
        ResendNext(link);
        return true;
    }

    /// <summary>
    /// Takes a message with a body if it is the next one. An early one is kept for <see cref="TryTakeEarly"/>. The caller
    /// dispatches any other, and calls <see cref="CountTaken"/> after both.
    /// </summary>
    public bool TryTake(PeerLink link, in LockMessage message, out bool isEarly)
    {
        MessagesReceived++;
        Activate(link);
        link.AcknowledgeAt ??= view.Now + view.Options.AcknowledgeAfter;
        view.Arm(link.AcknowledgeAt.Value);
        isEarly = message.Generation > view.Generation || link.Early.Count > 0;
        if (message.Sequence != link.LastTaken + 1 || (isEarly && link.Early.Count >= view.Options.MaxEarlyMessages))
        {
            return false; // a repeat, or one is missing before it: it comes again
        }

        link.LastTaken = message.Sequence;
        if (isEarly)
        {
            link.Early.Enqueue(message);
        }

        return true;
    }

    /// <summary>Acknowledges at once when many messages were taken and no answer has carried the acknowledgement.</summary>
    public void CountTaken(PeerLink link)
    {
        if (++link.TakenSinceAcknowledged >= PeerLink.AcknowledgeEvery || (_acknowledgesAtOnce && link.AcknowledgeAt is not null))
        {
            Acknowledge(link);
        }
    }

    /// <summary>While it is on, no acknowledgement waits for a message that could carry it.</summary>
    public void AcknowledgeAtOnce(bool isOn)
    {
        _acknowledgesAtOnce = isOn;
        if (isOn)
        {
            _active.FindAll(link => link.AcknowledgeAt is not null).ForEach(Acknowledge);
        }
    }

    /// <summary>The peer's next message that came early, once its generation has started here.</summary>
    public bool TryTakeEarly(MemberId peer, out LockMessage message)
    {
        Queue<LockMessage> early = _links[peer].Early;
        return early.TryPeek(out message) && message.Generation <= view.Generation && early.TryDequeue(out message);
    }

    public void Tick()
    {
        _active.Sort(static (one, other) => one.Peer.CompareTo(other.Peer));
        foreach (PeerLink link in _active)
        {
            if (link.Outbox.Count > 0 && view.Now >= link.ResendAt)
            {
                Resend(link, PeerLink.ResendOnTimeout);
            }

            if (link.AcknowledgeAt is { } due && view.Now >= due)
            {
                Acknowledge(link);
            }

            if (link.Outbox.Count > 0)
            {
                view.Arm(link.ResendAt);
            }

            if (link.AcknowledgeAt is { } next)
            {
                view.Arm(next);
            }

            link.IsActive = link.Outbox.Count > 0 || link.AcknowledgeAt is not null;
        }

        _active.RemoveAll(static link => !link.IsActive);
    }

    /// <summary>Since when the peer owes an acknowledgement and has sent none; null while it owes none.</summary>
    public MonotonicTime? SilentSince(MemberId peer) =>
        _links.TryGetValue(peer, out PeerLink? link) && link.Outbox.Count > 0 ? link.SilentSince : null;

    /// <summary>When the peer acknowledged the last message that it was sent; null while it owes an acknowledgement.</summary>
    public MonotonicTime? IdleSince(MemberId peer) =>
        _links.TryGetValue(peer, out PeerLink? link) && link.Outbox.Count == 0 ? link.SilentSince : null;

    public string DescribeSilent(MonotonicTime now) => string.Join(
        "; ",
        view.Members.Where(member => now - SilentSince(member.Id) >= SilenceWorthTelling)
            .Select(member => $"an answer from member {member.Id.Value} on {member.NodeName}, silent for {(int)(now - _links[member.Id].SilentSince).TotalSeconds} s"));

    private PeerLink AddLink(MemberId peer)
    {
        var link = new PeerLink(peer);
        _links.Add(peer, link);
        _all.Add(link);
        return link;
    }

    private void Activate(PeerLink link)
    {
        if (!link.IsActive)
        {
            link.IsActive = true;
            _active.Add(link);
        }
    }

    private bool HasRoom(PeerLink link) => link.Outbox.Count < view.Options.MaxUnacknowledged;

    private void Emit(PeerLink link, PeerLink.Unacknowledged sent)
    {
        view.Effects.Messages.Add(
            new OutgoingMessage(link.Peer, new LockMessage(sent.Generation, sent.Sequence, link.LastTaken, sent.Body)));
        link.AcknowledgeAt = null;
        link.TakenSinceAcknowledged = 0;
        MessagesSent++;
    }

    private void Acknowledge(PeerLink link)
    {
        view.Effects.Messages.Add(new OutgoingMessage(link.Peer, new LockMessage(view.Generation, 0, link.LastTaken, null)));
        link.AcknowledgeAt = null;
        link.TakenSinceAcknowledged = 0;
        MessagesSent++;
    }

    private void Resend(PeerLink link, int most, ulong after = 0)
    {
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.NeverRetransmit))
        {
            return;
        }

        int resent = 0;
        link.ResentTo = 0;
        foreach (PeerLink.Unacknowledged sent in link.Outbox)
        {
            if (sent.Sequence <= after)
            {
                continue;
            }

            if (resent == most)
            {
                link.ResentTo = sent.Sequence - 1;
                break;
            }

            Emit(link, sent);
            resent++;
        }

        if (resent == 0)
        {
            Acknowledge(link); // the peer may wait for one that the old connection lost
            return;
        }

        link.ResendAt = view.Now + view.Options.RetransmitAfter;
        view.Arm(link.ResendAt);
    }

    // The peer refuses whatever comes behind a lost message, so all of that has to be sent again: the next part as soon as half of the last one has
    // arrived. A peer that was only slow gets it twice at most.
    private void ResendNext(PeerLink link)
    {
        if (link.ResentTo == 0)
        {
            return;
        }

        if (!link.Outbox.TryPeek(out PeerLink.Unacknowledged oldest) || oldest.Sequence > link.ResentTo + 1)
        {
            link.ResentTo = 0; // it has more than was sent again: nothing was lost there
        }
        else if (oldest.Sequence + (PeerLink.ResendOnTimeout / 2) > link.ResentTo)
        {
            Resend(link, PeerLink.ResendOnTimeout, link.ResentTo);
        }
    }
}
