using System.Net;
using System.Net.Sockets;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>One accepted socket: hello, then frames until the end.</summary>
internal sealed class InboundConnection(
    LinkListener listener, Socket socket, long number, LinkOptions options, ILinkReceiver receiver, CancellationToken disposal)
{
    private readonly CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(disposal);
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _accepted;
    private volatile bool _isPending = true;
    private volatile string? _endReason;
    private Task _before = Task.CompletedTask;

    // It ends without frames, and the receiver is to hear nothing more of it: a refusal that was reported, or a probe.
    private bool _isSettled;
    private bool _hasReader;
    private bool _avoidsPool;
    private LinkIdentity _identity = options.Identity;

    /// <summary>Who is there; null until its hello was found to fit.</summary>
    public LinkPeer? Peer { get; private set; }

    /// <summary>Connections are numbered as they are accepted.</summary>
    public long Number => number;

    /// <summary>The host that it comes from; null on a Unix socket.</summary>
    public IPAddress? Host { get; } = (socket.RemoteEndPoint as IPEndPoint)?.Address;

    /// <summary>True until its hello was decided about.</summary>
    public bool IsPending => _isPending;

    /// <summary>True while frames may come.</summary>
    public bool IsAccepted => _accepted;

    /// <summary>
    /// Completes, always with success, when the receiver will hear no more of this connection, nor of any that it took the place of.
    /// </summary>
    public Task Completion => _completion.Task;

    // A socket that was once used asynchronously wakes the framework's event thread for ever, so a reader's never is.
    private bool GreetsOnThread => _hasReader || _avoidsPool || (options.EvictsPendingHellos && options.Loop is null);

    /// <summary>Begins; to be called once.</summary>
    public void Start()
    {
        _hasReader = !options.EvictsPendingHellos && listener.TryTakeReader();
        if (options.SharesPool && !GreetsOnThread)
        {
            Lanes.Library.Queue(() =>
            {
                _avoidsPool = Lanes.Library.IsPoolBehind;
                _ = _avoidsPool ? OnThreadOfItsOwn(RunAsync).Unwrap() : RunAsync();
            });
            return;
        }

        _ = GreetsOnThread ? OnThreadOfItsOwn(RunAsync).Unwrap() : Task.Run(RunAsync, CancellationToken.None);
    }

    /// <summary>Ends it; only the first reason counts.</summary>
    public async ValueTask EndAsync(string reason)
    {
        _endReason ??= reason;
        try
        {
            await _end.CancelAsync().ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // It ended meanwhile.
        }
    }

    private async Task RunAsync()
    {
        EndPoint? remote = null;
        string reason = "the listener was closed";
        InboundHello? greeting = null;
        try
        {
            remote = socket.RemoteEndPoint;
            LinkSocket.Configure(socket, options);
            var link = new LinkStream(socket, blocks: GreetsOnThread) { Polling = options.PollsBriefly ? new() : null, DefersAcks = options.DefersAcks };
            greeting = new InboundHello(link, options);
            link.Shared = _avoidsPool ? null : options.Loop?.Open(socket);
            link.Shared?.UsesPool = true;
            link.Shared?.IsLink = true;
            FrameConnection? connection;
            using (var deadline = CancellationTokenSource.CreateLinkedTokenSource(_end.Token))
            {
                deadline.CancelAfter(options.GreetingTimeout);
                connection = await GreetAsync(greeting, remote, deadline.Token).On(Lanes.Library);
                EndPending();
            }

            if (connection is not null)
            {
                _hasReader = _hasReader || (options.EvictsPendingHellos && listener.TryTakeReader());
                link.Blocks = _hasReader;
                link.Shared ??= options.Loop?.Open(socket);
                link.Shared?.IsLink = true;
                link.Shared?.UsesPool = false;
                reason = await ReceiveAsync(connection, link.Shared).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            reason = _endReason ?? (disposal.IsCancellationRequested ? "the listener was closed" : "the handshake timed out");
        }
        catch (Exception e)
        {
            // Also what the receiver threw: it has lost a frame, so the sender has to see a broken connection.
            reason = e.Message;
        }

        EndPending();
        if (_hasReader)
        {
            listener.ReturnReader();
        }

        await LinkSocket.CloseAsync(greeting?.Stream, socket).ConfigureAwait(false);
        Tell(remote, reason, greeting is { IsPortCheck: true });
        listener.Forget(this);

        // Ended while it still waited for the one before: whoever waits for this one waits for both.
        await _before.ConfigureAwait(false);
        _completion.SetResult();
        _end.Dispose();
    }

    private void EndPending()
    {
        if (_isPending)
        {
            _isPending = false;
            listener.HelloIsOver();
        }
    }

    /// <summary>Reads the hello and answers it; null when no frames are to follow.</summary>
    private async ValueTask<FrameConnection?> GreetAsync(InboundHello greeting, EndPoint? remote, CancellationToken deadline)
    {
        if (await greeting.ReadAsync(remote, deadline).ConfigureAwait(false) is not { } hello)
        {
            _isSettled = true;
            return null;
        }

        LinkIdentity sender = hello.Sender;
        var peer = new LinkPeer(sender.Node, sender.Session, hello.Priority, sender.FeatureLevel, sender.History)
        {
            Key = greeting.Key,
            Certificate = greeting.Certificate,
        };
        string? refusal = greeting.Mismatch(hello);
        if (refusal is null && options.BeforeAdmission is { } wait)
        {
            await wait(peer, deadline).On(Lanes.Library);
        }

        refusal ??= options.Admission?.Invoke(peer);
        if (refusal is null)
        {
            Peer = peer;
            _identity = hello.Sender;
            if (!listener.TryReplace(peer, this, out InboundConnection? before))
            {
                refusal = "the same peer has a newer connection";
            }
            else if (before is not null)
            {
                // The dialer gave it up already. Waiting keeps the order: nothing old is handed over after something new.
                _before = before.Completion;
                await before.EndAsync("replaced by a newer connection of the same peer").ConfigureAwait(false);
                await _before.WaitAsync(deadline).ConfigureAwait(false);
            }
        }

        await greeting.AnswerAsync(refusal, deadline).ConfigureAwait(false);
        if (refusal is not null)
        {
            _isSettled = true;
            receiver.Refused(remote, $"node {peer.Node}: {refusal}");
            return null;
        }

        FrameConnection connection = greeting.Connection;
        connection.MaxFrameBytes = options.MaxFrameBytes;
        connection.LendsFrames = options.LendsFrames;
        _accepted = true;
        return connection;
    }

    private async Task<string> ReceiveAsync(FrameConnection connection, Polling.LoopStream? shared)
    {
        if (_hasReader)
        {
            return await ReceiveOnThreadsAsync(connection).ConfigureAwait(false);
        }

        LinkPeer peer = Peer!.Value;
        receiver.Connected(peer, _identity);
        try
        {
            using CancellationTokenRegistration wake = shared?.WakeAt(_end.Token) ?? default;
            while (_avoidsPool && !connection.HasInput && shared is { WouldWaitOffLoop: true } && !_end.IsCancellationRequested)
            {
                await shared.WhenReadableAsync().ConfigureAwait(false);
                shared.HasWaited = true;
            }

            while (await connection.ReadAsync(_end.Token).ConfigureAwait(false) is { } body)
            {
                _end.Token.ThrowIfCancellationRequested();
                IThreadPoolWorkItem? work = Hand(connection, peer, body);
                if (work is not null && options.Loop is { } loop)
                {
                    loop.Run(work);
                }
                else if (work is not null)
                {
                    Lanes.Callers.Queue(work);
                }

                // Waiting here, and not below TLS, saves each frame four suspended methods and a registration.
                if (shared is { HasWaited: false } && connection.IsDrained)
                {
                    do
                    {
                        await shared.WhenReadableAsync().ConfigureAwait(false);
                    }
                    while (options.SharesPool && !_end.IsCancellationRequested && shared.WouldWaitOffLoop);

                    shared.HasWaited = true;
                }
            }
        }
        finally
        {
            LeaveWork();
        }

        return "closed by the peer";
    }

    private static Task<Task> OnThreadOfItsOwn(Func<Task> run) =>
        Task.Factory.StartNew(run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>The same, blocking threads of its own.</summary>
    private async Task<string> ReceiveOnThreadsAsync(FrameConnection connection)
    {
        // Ends a read under way, as nothing else can.
        using CancellationTokenRegistration unblock = _end.Token.Register(static socket => LinkSocket.ShutDown((Socket)socket!), socket);
        LinkPeer peer = Peer!.Value;
        receiver.Connected(peer, _identity);
        try
        {
            await new ReadingTurns(() => ReadUntilWork(connection, peer)).RunAsync().ConfigureAwait(false);
        }
        catch (IOException) when (_end.IsCancellationRequested)
        {
            // What the shutdown looks like from here.
        }

        _end.Token.ThrowIfCancellationRequested();
        return "closed by the peer";
    }

    /// <summary>Null at the end of the connection.</summary>
    private IThreadPoolWorkItem? ReadUntilWork(FrameConnection connection, LinkPeer peer)
    {
        try
        {
            while (connection.Read() is { } body)
            {
                _end.Token.ThrowIfCancellationRequested();
                if (Hand(connection, peer, body) is { } work)
                {
                    return work;
                }
            }

            return null;
        }
        finally
        {
            LeaveWork();
        }
    }

    // What came before a broken frame has been handed over all the same.
    private void LeaveWork()
    {
        if (receiver.TakeWork() is { } work)
        {
            Lanes.Callers.Queue(work);
        }
    }

    private IThreadPoolWorkItem? Hand(FrameConnection connection, LinkPeer peer, ReadOnlyMemory<byte> body)
    {
        receiver.Received(peer, body);
        if (connection.HasFrame)
        {
            return null;
        }

        receiver.CaughtUp();
        return receiver.TakeWork();
    }

    private void Tell(EndPoint? remote, string reason, bool isPortCheck)
    {
        try
        {
            if (_accepted)
            {
                _accepted = false;
                receiver.Disconnected(Peer!.Value, reason);
            }
            else if (isPortCheck)
            {
                receiver.PortChecked(remote);
            }
            else if (!_isSettled)
            {
                receiver.Refused(remote, reason);
            }
        }
        catch (Exception)
        {
            // The receiver's own failure in its last call: there is nothing left to tell it.
        }
    }
}
