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

    /// <summary>Makes a link; nothing is connected before the first frame.</summary>
    /// <param name="options">Settings.</param>
    /// <param name="address">The process to reach.</param>
    /// <param name="reconnected">Called after each connect but the first, on a thread of the pool.</param>
    /// <param name="ownScope">See <see cref="LinkAddress.Within"/>.</param>
    /// <exception cref="FormatException">The address is none.</exception>
    public SharedLink(LinkOptions options, LinkAddress address, Action<SharedLink> reconnected, long ownScope = 0)
    {
        Address = address;
        long seen = 1;
        _link = new OutboundLink(options, address.Node.Value, address.Within(ownScope).ToEndPoint(), status =>
        {
            // Reports of one connection come one after the other.
            if (status.Priority == LinkPriority.Bulk && status.IsConnected && status.Connects > seen)
            {
                seen = status.Connects;
                reconnected(this);
            }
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

    public ValueTask DisposeAsync() => _link.DisposeAsync();
}
