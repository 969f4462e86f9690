using System.Net;
using Cluster.Membership;
using Cluster.Transport;
using Cluster.Transport.Polling;

namespace Cluster.Locks.Hosting;

/// <summary>An outbound link and who uses it (from, to). <see cref="Users"/> is guarded by the network.</summary>
internal sealed class SharedLink : IAsyncDisposable
{
    // Far fewer than a link's queue takes.
    private const int MostUnsent = 1024;

    // The peer starts on so many while the loop makes the next ones.
    private const int MaxDeferred = 256;

    private readonly OutboundLink _link;
    private readonly LinkReopening _reopening = new();
    private readonly Action _flushDeferred;
    private int _queued;
    private int _queuedAtSweep;
    private int _flushedAt;
    private bool _isDeferred;

    /// <summary>Makes a link; nothing is connected before the first frame.</summary>
    /// <param name="options">Settings.</param>
    /// <param name="address">The process to reach.</param>
    /// <param name="reconnected">Called after each connect that may follow a loss, on a thread of the pool.</param>
    /// <param name="ownScope">See <see cref="LinkAddress.Within"/>.</param>
    /// <exception cref="FormatException">The address is none.</exception>
    public SharedLink(LinkOptions options, LinkAddress address, Action<SharedLink> reconnected, long ownScope = 0)
    {
        Address = address;
        _flushDeferred = () =>
        {
            Interlocked.Exchange(ref _isDeferred, false);
            Flush();
        };
        long seen = 1;
        bool wasConnected = false;
        options = options with { Upgrade = options.Upgrade is { } upgrade ? _reopening.Watch(upgrade) : null };
        _link = new OutboundLink(options, address.Node.Value, address.Within(ownScope).ToEndPoint(), status =>
        {
            // Reports of one connection come one after the other.
            _reopening.Changed(status);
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

    /// <summary>See <see cref="LinkReopening"/>.</summary>
    public bool IsReopening => _reopening.IsUnderWay;

    /// <summary>Why the link last failed; null while it never did.</summary>
    public string? LastError => _link.StatusOf(LinkPriority.Bulk) is { IsConnected: false } status ? status.LastError : null;

    /// <summary>
    /// Queues a frame, to be sent with the next <see cref="Flush"/>; false when it was dropped. When many are queued, as in a recovery, they begin to go
    /// before that: the queue would overflow.
    /// </summary>
    public bool TryQueue(OutgoingFrame frame) => Count(_link.TryQueue(frame, LinkPriority.Bulk));

    /// <summary>The same for a body that is written already, and never changes.</summary>
    public bool TryQueue(ReadOnlyMemory<byte> body) => Count(_link.TryQueue(body, LinkPriority.Bulk));

    private bool Count(bool isQueued)
    {
        if ((Interlocked.Increment(ref _queued) - _flushedAt) % MostUnsent == 0)
        {
            FlushSoon();
        }

        return isQueued;
    }

    /// <summary>Sends what is queued, on this thread as far as that needs no waiting.</summary>
    public void Flush()
    {
        _flushedAt = _queued;
        _link.Flush(LinkPriority.Bulk);
    }

    /// <summary>On the loop's thread: sends what is queued before the loop waits again, so that it takes one write.</summary>
    public void FlushAfterTurn(SocketLoop loop)
    {
        if (_queued - _flushedAt >= MaxDeferred)
        {
            Flush();
        }
        else if (!Interlocked.Exchange(ref _isDeferred, true) && !loop.TryDefer(_flushDeferred))
        {
            _flushDeferred();
        }
    }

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
