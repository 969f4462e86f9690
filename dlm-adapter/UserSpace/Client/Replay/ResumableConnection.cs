using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;
using Microsoft.Extensions.Logging;
using Connection = Cluster.Locks.UserSpace.Protocol.MessageConnection<
    Cluster.Locks.UserSpace.Protocol.ClientMessage, Cluster.Locks.UserSpace.Protocol.ServerMessage>;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// A session's connection to lockd, which is replaced when it breaks. Messages wait meanwhile: the replay describes the session
/// at the break, and what the user has done since follows in order. Without a replay window it is the one connection.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer has nothing to free.")]
internal sealed class ResumableConnection
{
    /// <summary>Room to release or replay a million locks at once.</summary>
    public const long MaxQueuedBytes = 128L << 20;

    private const uint LastingFlags = (uint)(LockFlags.Persistent | LockFlags.Orphan | LockFlags.ValBlk);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _givenUp = new();
    private readonly string _socketPath;
    private readonly Hello _hello;
    private readonly Socket _firstSocket;
    private readonly LockdClientOptions _options;
    private readonly ReplayLedger? _ledger;
    private readonly ClientMessage _release = new() { ReleaseLock = new ReleaseLock() };
    private volatile Connection _connection;
    private Welcome _welcome;
    private uint _windowMs;
    private uint _flagsUsed;

    // Not null while messages wait for the next connection.
    private List<ClientMessage>? _outbox;

    public ResumableConnection(
        string socketPath, Hello hello, Welcome welcome, Socket socket, Connection connection, LockdClientOptions options)
    {
        _socketPath = socketPath;
        _hello = hello;
        _welcome = welcome;
        _firstSocket = socket;
        _connection = connection;
        _options = options;
        _windowMs = welcome.ReplayWindowMs;
        _ledger = hello.CanResume && _windowMs > 0 ? new ReplayLedger() : null;
        Holders = new SessionHolders(socketPath, hello.Space);
    }

    public SessionHolders Holders { get; }

    /// <summary>Whether lockd registers holders, and so confirms a goodbye.</summary>
    public bool IsTracked => _welcome.HolderScope != 0;

    /// <summary>False once lockd has hung up on a session that can't be resumed, even if that has not been read yet.</summary>
    public bool IsAlive => _ledger is not null || !HangUp.IsSeen(_firstSocket);

    /// <summary>
    /// Whether the goodbye is worth a resume. Otherwise lockd only learns that the session is over, which turns a persistent lock
    /// whose release was lost into an orphan, and loses a written value block.
    /// </summary>
    public bool NeedsGoodbye => (Volatile.Read(ref _flagsUsed) & LastingFlags) != 0;

    // .NET reports ENOENT as EADDRNOTAVAIL.
    public static string DescribeUnreachable(string socketPath, Exception cause) =>
        $"cannot reach lockd at {socketPath}: "
        + (cause is SocketException { SocketErrorCode: SocketError.AddressNotAvailable }
            ? "the file does not exist"
            : cause.Message);

    public void Send(ClientMessage message)
    {
        if (_ledger is null)
        {
            Write(message);
            return;
        }

        lock (_gate)
        {
            _flagsUsed |= message.TakeLock?.Flags ?? message.ConvertLock?.Flags ?? 0;
            if (_outbox is { } waiting)
            {
                waiting.Add(message);
                return;
            }

            _ledger.Sent(message);
            Write(message);
        }
    }

    /// <summary>Allocates a message only if it must wait for the next connection.</summary>
    public void SendRelease(ulong number, LockFlags flags, ValueContents value)
    {
        lock (_gate)
        {
            ReleaseLock release = _release.ReleaseLock;
            (release.Lock, release.Flags, release.Value) = (number, (uint)flags, value.ToWire());
            Send(_outbox is null ? _release : _release.Clone());
        }
    }

    /// <summary>Hands all messages to <paramref name="handle"/>, and each Replayed; returns why the session ended.</summary>
    public async Task<string> ReadAllAsync(Func<ServerMessage, bool> handle)
    {
        ValueTask<bool> Read(ServerMessage message)
        {
            Record(message);
            return new ValueTask<bool>(handle(message));
        }

        while (true)
        {
            string reason = await _connection.ReadAllAsync(Read).On(Lanes.Library);
            if (_ledger is null || _connection.IsFaulted || _givenUp.IsCancellationRequested)
            {
                return reason;
            }

            lock (_gate)
            {
                _outbox ??= [];
            }

            await _connection.DisposeAsync().On(Lanes.Library);
            if (await ResumeAsync(_ledger).On(Lanes.Library) is { } problem)
            {
                return $"{reason}; {problem}";
            }

            _options.Logger.LogInformation("Resumed the session with lockd at {Socket} after: {Reason}", _socketPath, reason);
            handle(new ServerMessage { Replayed = new Replayed() });
        }
    }

    /// <summary>The session is lost or disposed: the connection is not replaced any more.</summary>
    public void GiveUp() => _givenUp.SignalUsers(isWatched: Volatile.Read(ref _outbox) is not null);

    /// <summary>After <see cref="ReadAllAsync"/>: has lockd release all other locks. False: it is not confirmed.</summary>
    public async Task<bool> TryKeepOnlyAsync(IEnumerable<ulong> kept)
    {
        Resume session = new() { Member = _welcome.Member, Session = _welcome.Session };
        ReleaseHolder report = new() { Member = session.Member, Partly = session, Kept = { kept } };
        return await HolderRelease.TryAskAsync(_socketPath, report).On(Lanes.Library) is { HolderReleased.IsPartlyDone: true };
    }

    /// <summary>After <see cref="GiveUp"/>: sends what is queued, for a bounded time, then closes.</summary>
    public ValueTask CloseAsync() => _connection.CloseAsync();

    /// <summary>After <see cref="ReadAllAsync"/>.</summary>
    public ValueTask AbortAsync() => _connection.DisposeAsync();

    private void Write(ClientMessage message)
    {
        Span<byte> plain = stackalloc byte[PlainWriter.MaxBytes];
        int length = PlainWriter.TryWrite(message, plain);
        _ = length > 0 ? _connection.TrySend(plain[..length]) : _connection.TrySend(message);
    }

    private void Record(ServerMessage message)
    {
        if (_ledger is null)
        {
            return;
        }

        lock (_gate)
        {
            _ledger.Received(message);
            if (message.Restarting is { } restarting && _outbox is null)
            {
                _windowMs = restarting.WaitMs;
                _connection.TrySend(new ClientMessage { Detach = new Detach() });
                _outbox = [];
            }
        }
    }

    // Null when the session goes on; else why not.
    private async Task<string?> ResumeAsync(ReplayLedger ledger)
    {
        TimeSpan window = TimeSpan.FromMilliseconds(Math.Min(_windowMs, int.MaxValue));
        window = _options.ReplayWindow is { } own && own < window ? own : window;
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(_givenUp.Token);
        Task<string?> resuming = RetryAsync(ledger, window, deadline.Token);

        // In slices, so that a pause of this machine uses up a second at most: lockd was paused too (L5).
        for (TimeSpan left = window; left > TimeSpan.Zero && !resuming.IsCompleted; left -= Slice)
        {
            await resuming.Within(Lanes.Library, left < Slice ? left : Slice).EndOn(Lanes.Library);
        }

        deadline.Cancel();
        return await resuming.On(Lanes.Library);
    }

    private async Task<string?> RetryAsync(ReplayLedger ledger, TimeSpan window, CancellationToken deadline)
    {
        string problem = "lockd did not answer";
        for (TimeSpan pause = FirstPause; !deadline.IsCancellationRequested; pause = pause < LongestPause ? pause * 2 : pause)
        {
            try
            {
                Refused? refusal = await TryResumeAsync(ledger, deadline).On(Lanes.Library);
                if (refusal is null or { IsFinal: true })
                {
                    return refusal is null ? null : $"lockd refused the replay: {refusal.Reason}";
                }

                problem = refusal.Reason;
            }
            catch (Exception e) when (e is SocketException or IOException or InvalidDataException or OperationCanceledException)
            {
                problem = e is OperationCanceledException ? problem : DescribeUnreachable(_socketPath, e);
            }

            if (await StoppingDaemon.IsThereAsync(_welcome.StopSocket).On(Lanes.Library))
            {
                return "clusterd is stopping";
            }

            await Lanes.Library.Pause(pause, deadline);
        }

        return $"the session was not resumed within {window.TotalSeconds:0.#} s: {problem}";
    }

    private async Task<Refused?> TryResumeAsync(ReplayLedger ledger, CancellationToken deadline)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        Connection? next = null;
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(_socketPath), deadline).On(Lanes.Library);
            next = ClientLoop.OpenSession(socket);
            return await ReplayAsync(ledger, next, deadline).On(Lanes.Library);
        }
        finally
        {
            if (next is null)
            {
                socket.Dispose();
            }
            else if (next != _connection)
            {
                await next.DisposeAsync().On(Lanes.Library);
            }
        }
    }

    private async Task<Refused?> ReplayAsync(ReplayLedger ledger, Connection next, CancellationToken deadline)
    {
        Hello hello = _hello.Clone();
        hello.Resume = new Resume { Member = _welcome.Member, Session = _welcome.Session };
        next.TrySend(new ClientMessage { Hello = hello });
        ServerMessage answer = await next.ReceiveAsync(deadline).On(Lanes.Library);
        if (answer.Welcome is not { } welcome)
        {
            return RefusalOf(answer);
        }

        if (welcome.ReplayWindowMs == 0 || welcome.ValueBlockSize != _welcome.ValueBlockSize)
        {
            return new Refused { Reason = "it is an older release, or has another size of value blocks", IsFinal = true };
        }

        await Holders.AddAsync(welcome).On(Lanes.Library);
        foreach (ReplayLocks batch in ledger.ToReplay())
        {
            next.TrySend(new ClientMessage { ReplayLocks = batch });
        }

        answer = await next.ReceiveAsync(deadline).On(Lanes.Library);
        if (answer.Replayed is null)
        {
            return RefusalOf(answer);
        }

        Holders.Close(isConfirmed: !ledger.HasRequested, successor: welcome);
        lock (_gate)
        {
            ClientMessage[] waiting = ledger.Goodbye is { } goodbye ? [goodbye] : [.. ledger.Questions, .. _outbox!];
            (_connection, _welcome, _windowMs, _outbox) = (next, welcome, welcome.ReplayWindowMs, null);
            Array.ForEach(waiting, Send);
        }

        if (_givenUp.IsCancellationRequested)
        {
            await next.CloseAsync().On(Lanes.Library); // Whoever gave up may have closed the former connection instead.
        }

        return null;
    }

    private static Refused RefusalOf(ServerMessage answer) =>
        answer.Refused ?? new Refused { Reason = $"it answered {answer.KindCase}; is this lockd's socket?", IsFinal = true };
}
