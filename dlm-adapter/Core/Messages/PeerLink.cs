using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// One direction each to and from one other member: numbers what goes out and keeps it until it is acknowledged; takes what comes
/// in once and in order. It lives as long as both stays: broken connections and new generations do not touch it.
/// </summary>
internal sealed class PeerLink(MemberId peer)
{
    /// <summary>An acknowledgement is not held back longer than this many messages.</summary>
    public const int AcknowledgeEvery = 64;

    /// <summary>How many messages are sent again at a time after a timeout: enough to find out whether they get through.</summary>
    public const int ResendOnTimeout = 256;

    public readonly MemberId Peer = peer;

    /// <summary>Sent and not acknowledged.</summary>
    public readonly Queue<Unacknowledged> Outbox = new();

    /// <summary>Taken, but of a generation that has not started here; everything behind waits too, to keep the order.</summary>
    public readonly Queue<LockMessage> Early = new();

    /// <summary>Locks, by number, whose operation waits until the peer has acknowledged more.</summary>
    public readonly Queue<ulong> HeldBack = new();

    /// <summary>It is in <see cref="ReliableChannel.Active"/>.</summary>
    public bool IsActive;

    public ulong LastSent;
    public ulong LastTaken;
    public int TakenSinceAcknowledged;
    public MonotonicTime? AcknowledgeAt;
    public MonotonicTime ResendAt;

    /// <summary>After a timeout: the last message that was sent again while others behind it wait for their turn; 0 when none do.</summary>
    public ulong ResentTo;

    /// <summary>When the peer last acknowledged something, or, if that is later, when <see cref="Outbox"/> began to fill.</summary>
    public MonotonicTime SilentSince;

    /// <summary>Drops what the peer has taken; true when that was something.</summary>
    public bool Acknowledge(ulong sequence)
    {
        bool progress = false;
        while (Outbox.TryPeek(out Unacknowledged oldest) && oldest.Sequence <= sequence)
        {
            Outbox.Dequeue();
            progress = true;
        }

        return progress;
    }

    public readonly record struct Unacknowledged(ulong Sequence, Generation Generation, LockMessageBody Body);
}
