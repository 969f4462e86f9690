using System.Diagnostics;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Threading;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// Has one session with lockd for new requests, and opens the next when that is lost or asked to leave. lockd serves a session
/// for as long as it holds any lock, so overlapping locks in one session would prevent a drain for ever. A replaced session is
/// never disposed under its holders: it closes with its last release. While the drain waits for a lock from before it
/// anyway, the draining session serves on, because that lock's holder may need another one to finish.
/// All users of an address in a process share one supply, so sockets do not grow with objects.
/// </summary>
internal sealed partial class SessionSupply
{
    private static readonly TimeSpan s_retryPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_drainPause = TimeSpan.FromMilliseconds(500);
    private static readonly Dictionary<LockdAddress, SessionSupply> s_shared = [];

    private readonly LockdAddress _address;
    private readonly Lock _gate = new();

    // The logger of each user, if it has one. Guarded by s_shared.
    private readonly List<ILogger?> _users = [];
    private LockdClient? _current;

    // Each with the locks that it had when the latest was replaced. A cancelled drain can leave several.
    private (LockdClient Session, HeldLock[] Earlier)[] _retired = [];
    private Task<LockdConnectException?>? _opening;
    private ILogger _logger = NullLogger.Instance;
    private bool _isClosed;
    private bool _awaitsDrain;

    private SessionSupply(LockdAddress address) => _address = address;

    /// <summary>Signalled from a drain until the next session is open.</summary>
    public LeaveSignal Leave { get; } = new();

    /// <summary>That of the latest session; before the first, lockd's default.</summary>
    public int ValueBlockSize { get; private set; } = 32;

    /// <summary>Counts a further user, who calls <see cref="LeaveAsync"/> once. The latest logger serves all.</summary>
    public static SessionSupply Join(LockdAddress address, ILogger? logger)
    {
        lock (s_shared)
        {
            SessionSupply supply = s_shared[address] = s_shared.GetValueOrDefault(address) ?? new SessionSupply(address);
            supply._users.Add(logger);
            supply._logger = logger ?? supply._logger;
            return supply;
        }
    }

    /// <summary>A session that the caller must unpin; null if none is open.</summary>
    /// <param name="beside">See <see cref="LockRequestOptions.Beside"/>.</param>
    public LockdClient? TryPin(HeldLock? beside = null)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(ClusterLocks));
            if (_current is { } session && (session.LostReason is not null || session.LeaveRequested.IsCancellationRequested))
            {
                Retire(session);
            }

            return _current?.TryPin() == true ? _current : TryPinDraining(beside);
        }
    }

    /// <summary>Waits for a session, which the caller must unpin.</summary>
    /// <param name="limit">The longest wait.</param>
    /// <param name="retries">Whether to wait for a lockd that is away.</param>
    /// <param name="cancellation">Ends this caller's wait. The attempt goes on for others.</param>
    /// <exception cref="LockdConnectException">There is none in time.</exception>
    public async Task<LockdClient> PinAsync(TimeSpan limit, bool retries, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        LockdConnectException? failure = null;
        while (true)
        {
            Task<LockdConnectException?> opening;
            lock (_gate)
            {
                if (TryPin() is { } session)
                {
                    return session;
                }

                opening = Open(isRetry: failure is not null);
            }

            await opening.Within(Lanes.Callers, BoundedWaits.Left(limit, started), cancellation).EndOn(Lanes.Callers);
            cancellation.ThrowIfCancellationRequested();
            if (!opening.IsCompleted)
            {
                string silence = $"lockd at {_address.SocketPath} did not answer in {limit.TotalSeconds:0.#} s; is it stopped?";
                throw new LockdConnectException(failure?.Message ?? silence, failure) { MayRetry = true };
            }

            failure = await opening.On(Lanes.Callers);
            if (failure is not null && !(retries && failure.MayRetry))
            {
                throw new LockdConnectException(failure.Message, failure.InnerException) { MayRetry = failure.MayRetry };
            }
        }
    }

    /// <summary>The last user closes the supply.</summary>
    public ValueTask LeaveAsync(ILogger? logger)
    {
        lock (s_shared)
        {
            _users.RemoveAt(_users.LastIndexOf(logger));
            if (_users.Count > 0)
            {
                _logger = logger is null ? _logger : _users.FindLast(each => each is not null) ?? NullLogger.Instance;
                return default;
            }

            s_shared.Remove(_address);
        }

        LockdClient? last;
        lock (_gate)
        {
            (last, _current, _isClosed) = (_current, null, true);
        }

        return last?.UnpinAsync() ?? default;
    }

    private LockdClient? TryPinDraining(HeldLock? beside)
    {
        // lockd ends a session that holds nothing, so the one with the earlier lock must serve.
        LockdClient? session = _retired.LastOrDefault(each => each.Earlier.Any(held => held.IsValid)).Session
            ?? (beside is { IsValid: true } ? _retired.LastOrDefault(each => each.Session.LostReason is null).Session : null);
        return Leave.IsRequested && session?.TryPin() == true ? session : null;
    }

    // Under the gate. The session outlives the request that opens it, and must not keep that one's context.
    private Task<LockdConnectException?> Open(bool isRetry)
    {
        using AsyncFlowControl detached = ExecutionContext.SuppressFlow();
        return _opening = _opening is { IsCompleted: false } ? _opening : OpenAsync(isRetry);
    }

    private async Task<LockdConnectException?> OpenAsync(bool isRetry)
    {
        await (isRetry ? Lanes.Library.Pause(s_retryPause) : Lanes.Library.Yield());
        if (TryTakeBack())
        {
            return null;
        }

        LockdClient session;
        try
        {
            LockdClientOptions options = new() { Logger = _logger };
            session = await LockdClient.ConnectAsync(_address.SocketPath, _address.Space, options).On(Lanes.Library);
        }
        catch (LockdConnectException e)
        {
            return e;
        }

        // lockd admits new sessions a moment before it tells the old ones that a drain is over.
        if (Array.Exists(_retired, each => each.Session.LostReason is null))
        {
            await Lanes.Library.Pause(3 * s_retryPause);
            if (TryTakeBack())
            {
                await session.DisposeAsync().On(Lanes.Library);
                return null;
            }
        }

        Adopt(session);
        LogConnected(_address.Space, _address.SocketPath);
        session.Lost.UnsafeRegister(_ => OnLost(session), null);
        return null;
    }

    /// <summary>An owner belongs to its session, so after a cancelled drain a holder's requests must go there again.</summary>
    private bool TryTakeBack()
    {
        lock (_gate)
        {
            LockdClient? spared = _retired.Select(each => each.Session).LastOrDefault(
                each => !each.LeaveRequested.IsCancellationRequested && each.ListLocks().Any(held => held.IsValid));
            if (spared?.TryPin() != true)
            {
                return false;
            }

            _retired = Array.FindAll(_retired, each => each.Session != spared);
            Adopt(spared);
            return true;
        }
    }

    private void Adopt(LockdClient session)
    {
        lock (_gate)
        {
            (_current, ValueBlockSize) = (session, session.ValueBlockSize);
            Leave.Set(false);
            session.LeaveRequested.UnsafeRegister(_ => Retire(session), null);
            if (_isClosed)
            {
                Retire(session);
            }
        }
    }

    // A program that stops its work for a drain makes no request, and must still learn that the drain is over.
    private async Task AwaitDrainAsync()
    {
        while (true)
        {
            await Lanes.Library.Pause(s_drainPause);
            lock (_gate)
            {
                _awaitsDrain = Leave.IsRequested && !_isClosed;
                if (!_awaitsDrain)
                {
                    return;
                }

                _ = Open(isRetry: false);
            }
        }
    }

    private void OnLost(LockdClient session)
    {
        Retire(session);
        if (!session.IsDisposed && !(session.LeaveRequested.IsCancellationRequested && session.ListLocks().Length == 0))
        {
            LockTelemetry.SessionLost(_address.Space);
            LogLost(_address.Space, session.LostReason);
        }
    }

    private void Retire(LockdClient session)
    {
        lock (_gate)
        {
            if (_current == session)
            {
                IEnumerable<LockdClient> all = _retired.Select(each => each.Session).Append(session);
                _retired = [.. all.Where(each => each.LostReason is null).Select(each => (each, each.ListLocks()))];
                _current = null;
                Leave.Set(session.LeaveRequested.IsCancellationRequested);
                Lanes.Library.Queue(() => _ = session.UnpinAsync().AsTask());
                if (Leave.IsRequested && !_awaitsDrain)
                {
                    _awaitsDrain = true;
                    _ = AwaitDrainAsync();
                }
            }
        }
    }

    [LoggerMessage(EventId = 4601, Level = LogLevel.Information, Message = "Connected to lock space {Space} at {Socket}")]
    private partial void LogConnected(string space, string socket);

    [LoggerMessage(EventId = 4602, Level = LogLevel.Warning, Message = "Lost the session in lock space {Space}: {Reason}")]
    private partial void LogLost(string space, string? reason);
}
