using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>One path to a peer: the link to one of its addresses, and how it fares.</summary>
internal sealed class PeerPath : IAsyncDisposable
{
    /// <summary>
    /// Urgent messages are of the moment: while there is no connection only so many are queued, enough to have it made.
    /// </summary>
    private const int MaxQueuedWhileDown = 32;

    private const int MaxFailuresRemembered = 4;

    private readonly bool[] _queued = new bool[3];
    private readonly string?[][] _told = [[], [], []];
    private readonly long[] _missingSinceMs = [long.MaxValue, long.MaxValue, long.MaxValue];
    private volatile bool _connected;
    private int _queuedWhileDown;
    private int _isKeptConnected;

    /// <summary>Makes a path; nothing is connected before the first message.</summary>
    /// <param name="options">Settings of links.</param>
    /// <param name="node">The number of the node to reach.</param>
    /// <param name="number">Tells it from the other paths to the node, also from former ones.</param>
    /// <param name="address">Where.</param>
    /// <param name="changed">Told of each connect, disconnect and failed attempt.</param>
    public PeerPath(LinkOptions options, uint node, byte number, PeerAddress address, Action<PeerPath, LinkStatus> changed)
    {
        Number = number;
        Address = address;
        Link = new OutboundLink(options, node, PeerEndPoint.Of(address), status =>
        {
            if (status.Priority == LinkPriority.Urgent)
            {
                _connected = status.IsConnected;
                Volatile.Write(ref _queuedWhileDown, 0);
            }

            changed(this, status);
        });
    }

    public byte Number { get; }

    public PeerAddress Address { get; }

    public OutboundLink Link { get; }

    /// <summary>Whether both connections are to stand before they are needed.</summary>
    public bool IsKeptConnected => Volatile.Read(ref _isKeptConnected) != 0;

    /// <summary>Whether a message may be queued for the urgent connection.</summary>
    public bool MayQueueUrgent() => _connected || Interlocked.Increment(ref _queuedWhileDown) <= MaxQueuedWhileDown;

    /// <summary>Has the connection of a priority made, though there is nothing to say: the frame is empty, and no message.</summary>
    public void Connect(LinkPriority priority) => Link.TrySend(ReadOnlyMemory<byte>.Empty, priority);

    /// <summary>Once is enough: a connection that was tried is tried again whenever it ends (<see cref="PeerLinkNews"/>).</summary>
    public void KeepConnected()
    {
        if (Interlocked.Exchange(ref _isKeptConnected, 1) == 0)
        {
            Connect(LinkPriority.Urgent);
            Connect(LinkPriority.Bulk);
        }
    }

    /// <summary>Undoes <see cref="KeepConnected"/>, and closes both connections until the next message.</summary>
    public void CloseIdle()
    {
        Volatile.Write(ref _isKeptConnected, 0);
        Link.CloseIdle();
    }

    /// <summary>On the loop's thread.</summary>
    public void Queue(OutgoingFrame frame, LinkPriority priority)
    {
        Link.TryQueue(frame, priority);
        _queued[(int)priority] = true;
    }

    /// <summary>On the loop's thread. What is urgent goes first.</summary>
    public void Flush()
    {
        for (LinkPriority priority = LinkPriority.Urgent; priority >= LinkPriority.Bulk; priority--)
        {
            if (_queued[(int)priority])
            {
                _queued[(int)priority] = false;
                Link.Flush(priority);
            }
        }
    }

    /// <summary>Takes over what waits for another path's bulk connection. On the loop's thread.</summary>
    public void TakeBulkFrom(PeerPath other)
    {
        Link.TakeQueuedFrom(other.Link, LinkPriority.Bulk);
        _queued[(int)LinkPriority.Bulk] = true;
    }

    /// <summary>
    /// How it looks to TCP. A connection is silent when the other machine acknowledges nothing for longer than the patience; TCP itself would wait for
    /// seconds. To be asked again and again, by one thread at a time: an acknowledgement counts as missing from when it was first seen to be.
    /// </summary>
    public PathHealth HealthOfLink(long nowMs, TimeSpan patience)
    {
        if (!Link.IsConnected(LinkPriority.Urgent))
        {
            return PathHealth.Down;
        }

        bool silent = IsSilent(LinkPriority.Urgent, nowMs, patience) | IsSilent(LinkPriority.Bulk, nowMs, patience);
        return silent ? PathHealth.Silent : PathHealth.Good;
    }

    /// <summary>
    /// Whether this is news about a connection. The attempts to reach a dead machine fail by turns with a timeout and for lack of
    /// a route, so each reason is news once in an outage. Called by that connection's own loop.
    /// </summary>
    public bool IsNews(LinkStatus status)
    {
        ref string?[] told = ref _told[(int)status.Priority];
        string? failure = status.IsConnected ? null : status.LastError;
        if (told.Contains(failure))
        {
            return false;
        }

        told = failure is null ? [null] : [.. told.OfType<string>().TakeLast(MaxFailuresRemembered - 1), failure];
        return true;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Link.DisposeAsync();

    private bool IsSilent(LinkPriority priority, long nowMs, TimeSpan patience)
    {
        ref long since = ref _missingSinceMs[(int)priority];
        if (Link.Unacknowledged(priority) is not { } lastAcknowledged)
        {
            since = long.MaxValue;
            return false;
        }

        long acknowledgedAt = nowMs - (long)lastAcknowledged.TotalMilliseconds;
        since = since == long.MaxValue ? nowMs : Math.Max(since, acknowledgedAt);
        return nowMs - since > patience.TotalMilliseconds;
    }
}
