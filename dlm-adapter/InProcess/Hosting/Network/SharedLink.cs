using System.Net;
using Cluster.Membership;
using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>An outbound link and who uses it (from, to). <see cref="Users"/> is guarded by the network.</summary>
internal sealed class SharedLink : IAsyncDisposable
{
    // Far fewer than a link's queue takes.
    private const int MostUnsent = 1024;

    private readonly OutboundLink _link;
    private int _queued;
    private int _queuedAtSweep;

    /// <summary>Makes a link; nothing is connected before the first frame.</summary>
    /// <param name="options">Settings.</param>
    /// <param name="address">The process to reach.</param>
    /// <param name="reconnected">Called after each connect that may follow a loss, on a thread of the pool.</param>
    /// <param name="ownScope">See <see cref="LinkAddress.Within"/>.</param>
    /// <exception cref="FormatException">The address is none.</exception>
    public SharedLink(LinkOptions options, LinkAddress address, Action<SharedLink> reconnected, long ownScope = 0)
    {
        Address = address;
        long seen = 1;
        bool wasConnected = false;
        _link = new OutboundLink(options, address.Node.Value, address.Within(ownScope).ToEndPoint(), status =>
        {
            // Reports of one connection come one after the other.
            if (status.Priority == LinkPriority.Bulk && status.IsConnected && status.Connects > seen)
            {
                seen = status.Connects;
                reconnected(this);
            }
            else if (status is { Priority: LinkPriority.Bulk, IsIdle: true } && wasConnected)
            {
                seen = status.Connects + 1; // The peer has read everything, so the next connection has nothing to repeat.
            }

            wasConnected = status.IsConnected;
        });
    }

    public LinkAddress Address { get; }

    public HashSet<(MemberId From, MemberId To)> Users { get; } = [];

    /// <summary>The other end of the last connection.</summary>
    public IPEndPoint? Path => _link.StatusOf(LinkPriority.Bulk).RemoteEndPoint;

    /// <summary>Why the link last failed; null while it never did.</summary>
    public string? LastError => _link.StatusOf(LinkPriority.Bulk) is { IsConnected: false } status ? status.LastError : null;

    /// <summary>
    /// Queues a frame, to be sent with the next <see cref="Flush"/>; false when it was dropped. When many are queued, as in a recovery, they begin to go
    /// before that: the queue would overflow.
    /// </summary>
    public bool TryQueue(OutgoingFrame frame)
    {
        bool isQueued = _link.TryQueue(frame, LinkPriority.Bulk);
        if (Interlocked.Increment(ref _queued) % MostUnsent == 0)
        {
            FlushSoon();
        }

        return isQueued;
    }

    /// <summary>Sends what is queued, on this thread as far as that needs no waiting.</summary>
    public void Flush() => _link.Flush(LinkPriority.Bulk);

    /// <summary>Has what is queued sent soon by another thread, together with what comes until then.</summary>
    public void FlushSoon() => _link.FlushSoon(LinkPriority.Bulk);

    /// <summary>Closes the connection until the next frame, if none was queued since the last call.</summary>
    public void CloseIfUnused()
    {
        int queued = Volatile.Read(ref _queued);
        if (Interlocked.Exchange(ref _queuedAtSweep, queued) == queued)
        {
            _link.CloseIdle();
        }
    }

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}
