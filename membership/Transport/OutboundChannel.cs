using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>
/// One connection of an <see cref="OutboundLink"/>: a queue, and a loop that connects, sends, and begins again.
/// </summary>
internal sealed class OutboundChannel : IAsyncDisposable
{
    private const int MostFailures = 16;

    private readonly LinkOptions _options;
    private readonly uint _remote;
    private readonly EndPoint _endPoint;
    private readonly LinkPriority _priority;
    private readonly Action<LinkStatus>? _changed;
    private readonly SendQueue _queue;
    private readonly LinkPaths _paths;
    private readonly RetransmitWatch _retransmits;
    private readonly CancellationTokenSource _disposal = new();
    private readonly Task _loop;
    private FrameSender? _sender;
    private Socket? _socket;
    private DialedSocket? _replacement;
    private IPEndPoint? _remoteEndPoint;
    private IPEndPoint? _localEndPoint;
    private ulong _remoteSession;
    private long _connects;
    private string? _lastError;
    private LinkFailure? _failure;
    private volatile bool _isIdle = true;
    private readonly SendCounters _counters = new();

    public OutboundChannel(
        LinkOptions options, uint remote, EndPoint endPoint, LinkPriority priority, Action<LinkStatus>? changed)
    {
        _options = options;
        _remote = remote;
        _endPoint = endPoint;
        _priority = priority;
        _changed = changed;
        _queue = new SendQueue(options);
        _paths = new LinkPaths(options, remote, endPoint);
        _retransmits = new RetransmitWatch(_paths, _queue);
        _loop = RunAsync();
    }

    public LinkStatus Status => new(
        _remote,
        _priority,
        Volatile.Read(ref _sender) is not null,
        Volatile.Read(ref _remoteSession),
        Volatile.Read(ref _connects),
        Volatile.Read(ref _lastError),
        _counters.Frames,
        _counters.Bytes,
        _queue.Dropped + _counters.FramesLost,
        _queue.Count,
        _queue.Bytes)
    {
        RemoteEndPoint = Volatile.Read(ref _remoteEndPoint),
        LocalEndPoint = Volatile.Read(ref _localEndPoint),
        Failure = Volatile.Read(ref _failure),
        IsIdle = _isIdle,
    };

    /// <summary>True while a connection stands.</summary>
    public bool IsConnected => Volatile.Read(ref _sender) is not null;

    /// <summary>How long ago the other end's kernel acknowledged anything; null when no acknowledgement is missing.</summary>
    public TimeSpan? Unacknowledged => IsConnected && Volatile.Read(ref _socket) is { } socket ? LinkSocket.Unacknowledged(socket) : null;

    /// <summary>Takes over what waits for another connection.</summary>
    public void TakeQueuedFrom(OutboundChannel other)
    {
        foreach (QueuedFrame frame in other._queue.TakeAll())
        {
            TryQueue(frame);
        }
    }

    /// <summary>Queues a frame; it may wait until <see cref="Wake"/> or <see cref="Flush"/> is called.</summary>
    public bool TryQueue(QueuedFrame frame)
    {
        if (_loop.IsCompleted)
        {
            return false;
        }

        bool added = _queue.Add(frame, out bool overflowed);
        _retransmits.Arm();
        if (overflowed)
        {
            // A queue may also fill up while the connection works. Only one that stands still is given up, or a burst
            // right after connecting would end every connection before it could send.
            Volatile.Read(ref _sender)?.EndIfStuck(_options.OverflowGrace);
        }

        return added;
    }

    /// <summary>Has what waits sent on a thread of the pool.</summary>
    public void Wake() => _queue.Signal();

    /// <summary>Sends what waits on this thread as far as the connection takes it at once, the rest on a thread of the pool.</summary>
    public void Flush()
    {
        if (_queue.Count > 0 && Volatile.Read(ref _sender)?.TrySendNow() != true)
        {
            _queue.Signal();
        }
    }

    /// <inheritdoc cref="OutboundLink.CloseIdle"/>
    public void CloseIdle()
    {
        if (!_isIdle || _queue.Count > 0)
        {
            _queue.RequestClose();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_loop.IsCompleted)
        {
            return;
        }

        await _disposal.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(false);
        await LinkSocket.CloseAsync(_replacement?.Stream, _replacement?.Socket).ConfigureAwait(false);
        _disposal.Dispose();
    }

    private async Task RunAsync()
    {
        await Lanes.Library.Yield();
        CancellationToken disposal = _disposal.Token;
        int failures = 0;
        while (!disposal.IsCancellationRequested)
        {
            long acceptedAt = long.MaxValue;
            TimeSpan pause = TimeSpan.Zero;
            try
            {
                if (_replacement is null)
                {
                    await _queue.WaitAsync(disposal).On(Lanes.Library);
                    if (_queue.TryTakeClose(dropsFrames: !_isIdle))
                    {
                        BecomeIdle();
                        continue;
                    }
                }

                if (_isIdle)
                {
                    (_isIdle, failures) = (false, 0);
                    _paths.ConnectionLost(); // A frame waits, so a lost SYN must not cost a second.
                }

                DialedSocket dialed = Interlocked.Exchange(ref _replacement, null)
                    ?? await _paths.ConnectAsync(suspect: null, disposal).On(Lanes.Library);
                FrameConnection connection = await GreetAsync(dialed, disposal).On(Lanes.Library);
                acceptedAt = Environment.TickCount64;
                await SendAsync(dialed, connection, disposal).ConfigureAwait(false);
                BecomeIdle();
            }
            catch (Exception) when (disposal.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                // A connection that was accepted but did not last is a failure like any other.
                bool lasted = Environment.TickCount64 - acceptedAt > _options.MaxBackoff.TotalMilliseconds;
                failures = lasted ? 1 : e is LinkRefusedException ? MostFailures : Math.Min(failures + 1, MostFailures);
                pause = PauseAfter(e, Backoff(_options, failures));
                Volatile.Write(ref _lastError, Explain(e));
                Volatile.Write(ref _failure, LinkFailure.Of(e));
                Report();
                if (_replacement is null && _options.Restraint is { } restraint)
                {
                    await restraint.PauseAsync(failures - 1, disposal).ConfigureAwait(false);
                }
            }

            await Lanes.Library.Pause(pause, disposal);
        }
    }

    private void BecomeIdle()
    {
        _isIdle = true;
        Volatile.Write(ref _lastError, null);
        Volatile.Write(ref _failure, null);
        Report();
    }

    // Backing off spares a peer that rejects or drops connections. One that is not reached has no work with them.
    private TimeSpan PauseAfter(Exception failure, TimeSpan backoff) =>
        _replacement is not null || (_paths.IsEager && failure is TimeoutException) ? TimeSpan.Zero
        : _paths.IsEager && failure is SocketException && backoff > Dialer.Interval ? Dialer.Interval
        : backoff;

    private async Task<FrameConnection> GreetAsync(DialedSocket dialed, CancellationToken disposal)
    {
        Socket socket = dialed.Socket;
        try
        {
            await dialed.SecureAsync(_options, _remote, disposal).On(Lanes.Library);
            var connection = new FrameConnection(dialed.Stream!, LinkHello.MaxBytes);
            Task<ulong> answer = dialed.GreetAsync(
                "the handshake", _options, deadline => SendHelloAsync(connection, dialed.Disproof, deadline), disposal);
            ulong session = await _retransmits.AwaitAnswerAsync(socket, answer).On(Lanes.Library);
            dialed.StopBlocking();
            connection.MaxFrameBytes = _options.MaxFrameBytes;
            Volatile.Write(ref _remoteSession, session);
            Volatile.Write(ref _remoteEndPoint, socket.RemoteEndPoint as IPEndPoint);
            Volatile.Write(ref _localEndPoint, socket.LocalEndPoint as IPEndPoint);
            Volatile.Write(ref _socket, socket);
            return connection;
        }
        catch
        {
            await dialed.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private async Task<ulong> SendHelloAsync(FrameConnection connection, string? disproof, CancellationToken deadline)
    {
        if (disproof is not null)
        {
            connection.Buffer(new LinkAnswer(_options.Identity.Session, disproof).Encode());
            await connection.FlushAsync(deadline).ConfigureAwait(false);
            throw new LinkRefusedException($"refused by this end: {disproof}") { IsDisproved = true };
        }

        LinkIdentity identity = _options.Identity with { History = _options.History?.Invoke() ?? _options.Identity.History };
        return await new LinkHello(identity, _remote, _priority).SendAsync(connection, deadline).ConfigureAwait(false);
    }

    /// <summary>Returns after a requested close, and throws at any other end.</summary>
    private async Task SendAsync(DialedSocket dialed, FrameConnection connection, CancellationToken disposal)
    {
        await using ConfiguredAsyncDisposable _ = connection.ConfigureAwait(false);
        using var life = new ConnectionLife(disposal);
        var sender = new FrameSender(_queue, connection, life, _options, _counters);
        Volatile.Write(ref _connects, _connects + 1);
        Volatile.Write(ref _sender, sender);
        Volatile.Write(ref _failure, null);
        Report();
        Task<bool> watch = WatchAsync(connection, life);
        Task<DialedSocket?> replacement = _retransmits.RunAsync(dialed, life);
        Task<DialedSocket?> preferred = _paths.ReturnAsync(dialed.Path, life);
        try
        {
            while (true)
            {
                await _queue.WaitAsync(life.Token).On(Lanes.Library);
                if (_queue.TryTakeClose(dropsFrames: false))
                {
                    await CloseAsync(dialed.Socket, sender, life, watch).ConfigureAwait(false);
                    return;
                }

                if (_options.GathersFrames)
                {
                    await Lanes.Library.Yield(); // behind all that the pool has to do now
                }

                await sender.SendAsync().On(Lanes.Library);
            }
        }
        catch (OperationCanceledException) when (!disposal.IsCancellationRequested)
        {
            throw new IOException(life.Reason);
        }
        finally
        {
            Volatile.Write(ref _sender, null);
            life.End("closed by this end");
            await watch.ConfigureAwait(false);
            _replacement = await replacement.ConfigureAwait(false);
            if (await preferred.ConfigureAwait(false) is { } better)
            {
                await LinkSocket.CloseAsync(_replacement?.Stream, _replacement?.Socket).ConfigureAwait(false);
                _replacement = better;
            }

            _paths.ConnectionLost();
            await life.Ended.ConfigureAwait(false);
            await sender.CloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Ends this direction, and waits for the listener to end the other. Every release does so once it has handed over the last
    /// frame. A new connection before that would replace this one, with what is unread in it.
    /// </summary>
    private async Task CloseAsync(Socket socket, FrameSender sender, ConnectionLife life, Task<bool> watch)
    {
        await sender.CloseAsync().ConfigureAwait(false);
        life.Token.ThrowIfCancellationRequested();
        socket.Shutdown(SocketShutdown.Send);
        _retransmits.Arm();

        // A paused listener may take any time, as long as no frame waits for it.
        do
        {
            await _queue.WaitAsync(life.Token).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (_queue.TryTakeClose(dropsFrames: false));

        life.WriteBegins(_options.WriteTimeout);
        if (!await watch.ConfigureAwait(false))
        {
            throw new IOException(life.Reason);
        }
    }

    /// <summary>After the hello the listener sends nothing: whatever the read returns is the end of the connection.</summary>
    /// <returns>True when the listener has closed it in order.</returns>
    private static async Task<bool> WatchAsync(FrameConnection connection, ConnectionLife life)
    {
        bool isClosed = false;
        string reason;
        try
        {
            ReadOnlyMemory<byte>? frame = await connection.ReadAsync(life.Token).ConfigureAwait(false);
            isClosed = frame is null;
            reason = isClosed ? "the listener closed the connection" : "the listener sent unexpected data";
        }
        catch (Exception e)
        {
            // Whatever it is, the connection is of no use without someone who sees its end.
            reason = e.Message;
        }

        life.End(reason);
        return isClosed;
    }

    internal static TimeSpan Backoff(LinkOptions options, int failures)
    {
        double longest = options.MinBackoff.TotalMilliseconds * Math.Pow(2, failures - 1);
        longest = Math.Min(longest, options.MaxBackoff.TotalMilliseconds);
        return TimeSpan.FromMilliseconds(longest * (1 - (Random.Shared.NextDouble() / 2)));
    }

    private string Explain(Exception e) => $"node {_remote} at {(_endPoint is DnsEndPoint name ? $"{name.Host}:{name.Port}" : _endPoint.ToString())}: {e.Message}";

    private void Report()
    {
        try
        {
            _changed?.Invoke(Status);
        }
        catch (Exception e)
        {
            // The link must outlive its observer.
            Volatile.Write(ref _lastError, $"the observer of the link to node {_remote} failed: {e.Message}");
        }
    }
}
