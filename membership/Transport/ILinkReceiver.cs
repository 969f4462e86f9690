using System.Net;

namespace Cluster.Transport;

/// <summary>
/// Takes what arrives at a <see cref="LinkListener"/>. Called on the connections' read loops, several at once for different
/// connections, in order for one; every call must be cheap and never wait, because the next frame waits for it.
/// </summary>
public interface ILinkReceiver
{
    /// <summary>A frame arrived whole. The memory belongs to the receiver from now on, unless <see cref="LinkOptions.LendsFrames"/> says otherwise.</summary>
    void Received(LinkPeer peer, ReadOnlyMemory<byte> body);

    /// <summary>All frames of a connection that had arrived were handed over; it waits for more. Answers that were kept back should go now.</summary>
    void CaughtUp()
    {
    }

    /// <summary>
    /// Asked after <see cref="CaughtUp"/>: something that may take long and is best begun at once, such as a user who waited for what has arrived. It is
    /// run by this thread while another one reads on, or by the pool; null: nothing. Asked on the thread that called <see cref="Received"/>, also when
    /// the connection has ended since.
    /// </summary>
    IThreadPoolWorkItem? TakeWork() => null;

    /// <summary>A connection was accepted. Frames of an earlier connection of the same peer come no more.</summary>
    void Connected(LinkPeer peer)
    {
    }

    /// <summary>The same, with all that the peer told of itself; called in place of the other where it is implemented.</summary>
    void Connected(LinkPeer peer, LinkIdentity identity) => Connected(peer);

    /// <summary>An accepted connection is gone; frames that were under way are lost.</summary>
    void Disconnected(LinkPeer peer, string reason)
    {
    }

    /// <summary>A connection was refused before it was accepted.</summary>
    void Refused(EndPoint? remote, string reason)
    {
    }

    /// <summary>The other end closed or reset a connection before its first byte. By default that counts as refused.</summary>
    void PortChecked(EndPoint? remote) => Refused(remote, RefusalReasons.NothingSent);
}
