using System.Collections.Concurrent;
using System.Net.Sockets;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Threading;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// One session with the lockd of this node in one lock space. When the connection breaks or lockd restarts, the client connects
/// again and replays its locks; requests wait meanwhile. If that fails within <see cref="LockdClientOptions.ReplayWindow"/>, all
/// that was held is lost (<see cref="Lost"/>). Others get it only when its user has disposed the locks or the client, or this
/// process has ended. There is no way back into a lost session: dispose the client and connect again.
/// </summary>
public sealed partial class LockdClient : ILockSpace, IDisposable
{
    private readonly ResumableConnection _connection;
    private readonly ConcurrentDictionary<ulong, RemoteLock> _locks = new();
    private readonly ConcurrentDictionary<ulong, TaskCompletionSource<LockSpaceStatus>> _statusRequests = new();
    private readonly LossSignal _loss = new();
    private readonly LeaveSignal _leave = new();
    private readonly NoticeDispatcher _notices;
    private readonly Task _reading;
    private readonly bool _hasRanges;
    private long _lastNumber;

    private LockdClient(string space, Welcome welcome, ResumableConnection connection, LockdClientOptions options)
    {
        Name = space;
        ValueBlockSize = (int)welcome.ValueBlockSize;
        ProcessId = welcome.Process > 0 ? welcome.Process : Environment.ProcessId;
        _hasRanges = welcome.HasRanges;
        _takesInquiries = welcome.TakesInquiries;
        _connection = connection;
        Owner = options.Owner;
        _notices = new NoticeDispatcher(options.Logger);
        _reading = ReadAsync();
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public int ValueBlockSize { get; }

    /// <inheritdoc/>
    public CancellationToken Lost => _loss.Token;

    /// <inheritdoc/>
    public string? LostReason => _loss.Reason;

    /// <inheritdoc/>
    /// <remarks>A client that holds nothing is not waited for: its session ends (<see cref="Lost"/>), and with it requests that wait.</remarks>
    public CancellationToken LeaveRequested => _leave.Token;

    internal WaitTimer Timeouts { get; } = new(Lanes.Library.Time);

    /// <summary>Connects to the lockd at <paramref name="socketPath"/> and opens a session in <paramref name="space"/>.</summary>
    /// <exception cref="LockdConnectException">lockd is not there, does not answer, or refused.</exception>
    /// <exception cref="OperationCanceledException">Given up.</exception>
    public static Task<LockdClient> ConnectAsync(string socketPath, string space, CancellationToken cancellation = default) =>
        ConnectAsync(socketPath, space, new LockdClientOptions(), cancellation);

    /// <inheritdoc cref="ConnectAsync(string, string, CancellationToken)"/>
    public static async Task<LockdClient> ConnectAsync(
        string socketPath, string space, LockdClientOptions options, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(options.ReplayWindow ?? TimeSpan.Zero, TimeSpan.Zero);
        using CancellationTokenSource timeout = new(options.ConnectTimeout, Lanes.Library.Time);
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        MessageConnection<ClientMessage, ServerMessage>? connection = null;
        bool connected = false;
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(socketPath), deadline.Token).On(Lanes.Callers);
            connection = ClientLoop.OpenSession(socket);
            Hello hello = new() { Version = LockdProtocol.Version, Space = space, ConfirmGoodbye = true };
            hello.CanResume = options.ReplayWindow != TimeSpan.Zero;
            hello.AnswersGlimpses = hello.TakesPressure = true;
            hello.HeirStart = options.HeirStartTicks;
            connection.TrySend(new ClientMessage { Hello = hello });
            ServerMessage answer = await connection.ReceiveAsync(deadline.Token).On(Lanes.Callers);
            if (answer.KindCase != ServerMessage.KindOneofCase.Welcome)
            {
                string reason = answer.Refused?.Reason ?? $"it answered {answer.KindCase} to the greeting; is this lockd's socket?";
                throw new LockdConnectException($"lockd at {socketPath} refused a session in lock space '{space}': {reason}")
                {
                    MayRetry = answer.Refused is { MayRetry: true },
                };
            }

            connected = true;
            ResumableConnection resumable = new(socketPath, hello, answer.Welcome, socket, connection, options);
            await resumable.Holders.AddAsync(answer.Welcome).On(Lanes.Callers);
            return new LockdClient(space, answer.Welcome, resumable, options);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new LockdConnectException(
                $"lockd at {socketPath} did not answer within {options.ConnectTimeout.TotalSeconds:F1} s; is it stopped?")
            {
                MayRetry = true,
            };
        }
        catch (Exception e) when (e is SocketException or IOException or ArgumentException)
        {
            bool isDenied = e is SocketException { SocketErrorCode: SocketError.AccessDenied };
            string advice = isDenied ? "join the group lockd"
                : "is it running, and is this its client socket? It does not run on a drained node";
            throw new LockdConnectException($"{ResumableConnection.DescribeUnreachable(socketPath, e)}; {advice}", e)
            {
                MayRetry = e is IOException or SocketException && !isDenied,
            };
        }
        finally
        {
            if (!connected)
            {
                if (connection is not null)
                {
                    await connection.DisposeAsync().On(Lanes.Callers);
                }

                socket.Dispose();
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask<HeldLock> LockAsync(
        string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default)
    {
        ResourceName name = ResourceName.Create(resource);
        ThrowIfLost();
        if (cancellation.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<HeldLock>(cancellation);
        }

        return RequestAsync(name, parent: null, mode, options, cancellation);
    }

    internal ValueTask<HeldLock> RequestAsync(
        ResourceName name, RemoteLock? parent, LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        if (options?.Range is not null && !_hasRanges)
        {
            return ValueTask.FromException<HeldLock>(new LockRefusedException(
                $"{mode} on a range of '{name}' was refused: this node's lockd does not support range locks; upgrade it"));
        }

        ulong number = NextNumber();
        RemoteLock taken = new(this, number, name.ToString(), parent, options, _loss, _notices);
        _hasRequested = true;
        if (options is not null && (options.Flags & LockFlags.Orphan) != 0)
        {
            _hasAdopted = true;
        }

        _locks[number] = taken;
        ValueTask<HeldLock> result;
        try
        {
            result = taken.RequestAsync(mode, cancellation);
        }
        catch
        {
            Forget(number);
            throw;
        }

        if (_loss.IsLost && !taken.OnLost())
        {
            Forget(number); // The loss went through the table before this lock was in it.
        }

        return result;
    }

    /// <inheritdoc/>
    public async ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default)
    {
        ThrowIfLost();
        ulong number = NextNumber();
        TaskCompletionSource<LockSpaceStatus> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _statusRequests[number] = answer;
        try
        {
            Send(new ClientMessage { GetStatus = new GetStatus { Request = number } });
            if (_loss.IsLost)
            {
                throw _loss.ToException(Name);
            }

            return await answer.Task.Within(Lanes.Callers, null, cancellation).On(Lanes.Callers);
        }
        finally
        {
            _statusRequests.TryRemove(number, out _);
        }
    }

    /// <summary>See <see cref="LockdClientOptions.Owner"/>.</summary>
    internal string? Owner { get; }

    internal void Send(ClientMessage message) => _connection.Send(message);

    internal void SendRelease(ulong number, LockFlags flags, ValueContents value) =>
        _connection.SendRelease(number, flags, value);

    /// <inheritdoc cref="ResumableConnection.IsAlive"/>
    internal bool IsConnected => _connection.IsAlive;

    internal void Forget(ulong number)
    {
        if (!_locks.TryRemove(number, out _))
        {
            return;
        }

        if (_loss.IsLost)
        {
            CloseIfUnused();
        }

        DisposeIfUnpinned();
    }

    private ulong NextNumber() => (ulong)Interlocked.Increment(ref _lastNumber);

    private async Task ReadAsync()
    {
        await Lanes.Library.Yield();
        string reason;
        try
        {
            reason = await _connection.ReadAllAsync(Handle).On(Lanes.Library);
        }
        catch (Exception e)
        {
            reason = $"internal error in the client: {e.Message}"; // Nothing reads any more, so the users must learn it.
        }

        End($"the connection to lockd ended: {reason}");
        await _connection.AbortAsync().On(Lanes.Library);
        Interlocked.Exchange(ref _disconnected, 1);
        CloseIfUnused();
        DisposeIfUnpinned();
    }

    private bool Handle(ServerMessage message)
    {
        switch (message.KindCase)
        {
            case ServerMessage.KindOneofCase.Granted when _locks.TryGetValue(message.Granted.Lock, out RemoteLock? granted):
                granted.OnGranted(message.Granted.Held.ToGrant());
                break;
            case ServerMessage.KindOneofCase.Failed when _locks.TryGetValue(message.Failed.Lock, out RemoteLock? failed):
                if (message.Failed.Held is null)
                {
                    Forget(message.Failed.Lock);
                }

                LockFailure failure = message.Failed.IsRefused ? LockFailure.Refused : message.Failed.Failure.ToLockFailure();
                failed.OnFailed(failure, message.Failed.Text, message.Failed.Held?.ToGrant());
                break;
            case ServerMessage.KindOneofCase.Blocking when _locks.TryGetValue(message.Blocking.Lock, out RemoteLock? blocking):
                blocking.OnBlocking(message.Blocking.Mode.ToLockMode());
                break;
            case ServerMessage.KindOneofCase.Status when _statusRequests.TryGetValue(message.Status.Request, out var asked):
                asked.TrySetResult(message.Status.ToStatus());
                break;
            case ServerMessage.KindOneofCase.Orphans when _orphanRequests.TryGetValue(message.Orphans.Request, out OrphanRequest? of):
                of.Take(message.Orphans);
                break;
            case ServerMessage.KindOneofCase.Replayed:
                foreach (OrphanRequest repeated in _orphanRequests.Values)
                {
                    repeated.Restart();
                }

                break;
            case ServerMessage.KindOneofCase.Glimpsed or ServerMessage.KindOneofCase.AskValue:
            case ServerMessage.KindOneofCase.CacheRenewed or ServerMessage.KindOneofCase.CachePressure:
                HandleInquiry(message);
                break;
            case ServerMessage.KindOneofCase.Draining:
                _leave.Set(message.Draining.IsOn);
                break;
            case ServerMessage.KindOneofCase.Ended:
                End(message.Ended.Reason);
                CloseIfUnused();
                break;
            case ServerMessage.KindOneofCase.HolderReleased:
                _isGoodbyeConfirmed = message.HolderReleased.IsDone;
                _connection.GiveUp();
                break;
            default:
                break; // An answer to something given up meanwhile, or a kind from a later version.
        }

        return true;
    }

    private void End(string reason, bool mayResume = false)
    {
        bool isFirst = _loss.TrySignal(reason);
        if (!mayResume)
        {
            _connection.GiveUp();
        }

        if (!isFirst)
        {
            return;
        }

        foreach ((ulong number, RemoteLock held) in _locks)
        {
            if (!held.OnLost())
            {
                _locks.TryRemove(number, out _); // nobody has it
            }
        }

        foreach (TaskCompletionSource<LockSpaceStatus> asked in _statusRequests.Values)
        {
            asked.TrySetException(_loss.ToException(Name));
        }

        foreach (OrphanRequest asked in _orphanRequests.Values)
        {
            asked.Answer.TrySetException(_loss.ToException(Name));
        }
    }

    private void ThrowIfLost()
    {
        if (_loss.IsLost)
        {
            throw _loss.ToException(Name);
        }
    }
}
