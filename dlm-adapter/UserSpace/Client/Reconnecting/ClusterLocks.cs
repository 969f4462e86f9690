using System.Diagnostics;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;
using Cluster.Threading;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks;

/// <summary>
/// A lock space of this node's lockd, for the whole life of a program. It connects at the first request, and again after a loss
/// or a drain. Objects for one lock space share a session. A lock never returns after its own <see cref="HeldLock.Lost"/>:
/// dispose it, and take a new one. Besides the exceptions of <see cref="ILockSpace"/>, calls throw
/// <see cref="LockdConnectException"/> if lockd can't be reached in time or refuses a session, and
/// <see cref="ObjectDisposedException"/>.
/// </summary>
public sealed class ClusterLocks : ILockSpace, IOutlivesSessions, IDisposable
{
    /// <summary>The name of the <see cref="System.Diagnostics.Metrics.Meter"/> and the <see cref="ActivitySource"/>.</summary>
    public const string TelemetryName = "Cluster.Locks";

    private readonly SessionSupply _sessions;
    private readonly TimeSpan _connectTimeout;
    private readonly ILogger? _logger;
    private int _isDisposed;

    /// <summary>Does not connect yet.</summary>
    /// <param name="options">Null: the defaults.</param>
    /// <param name="logger">Where sessions and failures of callbacks are logged. Null: nowhere.</param>
    /// <exception cref="ArgumentException">
    /// An option is out of its bounds. Or none names a lock space, and <c>clusterctl lock</c> has changed the default.
    /// </exception>
    public ClusterLocks(ClusterLocksOptions? options = null, ILogger? logger = null)
    {
        options ??= new ClusterLocksOptions();
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.ConnectTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.ConnectTimeout, TimeSpan.FromDays(1));
        LockdAddress address = LockdAddress.Of(options, Environment.GetEnvironmentVariable);
        (Name, SocketPath) = (address.Space, address.SocketPath);
        (_sessions, _connectTimeout, _logger) = (SessionSupply.Join(address, logger), options.ConnectTimeout, logger);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <summary>How many bytes a value block has. Before the first session it is lockd's default.</summary>
    public int ValueBlockSize => _sessions.ValueBlockSize;

    /// <summary>
    /// Signalled when an operator drains this node, which waits for the locks that are held. New requests are served until
    /// the locks from before the drain are released, and then refused. When lockd serves again, this is a new token.
    /// </summary>
    public CancellationToken LeaveRequested => _sessions.Leave.Token;

    internal string SocketPath { get; }

    // This object outlives its sessions, so only a lock can be lost.
    CancellationToken ILockSpace.Lost => CancellationToken.None;

    string? ILockSpace.LostReason => null;

    /// <summary>Takes an exclusive lock, and waits for it without a limit.</summary>
    /// <inheritdoc cref="ILockSpace.LockAsync"/>
    public ValueTask<HeldLock> LockAsync(string resource, CancellationToken cancellation = default) =>
        LockAsync(resource, LockMode.EX, options: null, cancellation);

    /// <summary>Takes an exclusive lock; null if it has another holder after the timeout, by default at once.</summary>
    /// <exception cref="LockSpaceUnavailableException">The lock space did not answer.</exception>
    public ValueTask<HeldLock?> TryLockAsync(
        string resource, TimeSpan timeout = default, CancellationToken cancellation = default) =>
        this.TryLockAsync(resource, LockMode.EX, timeout, options: null, cancellation);

    /// <inheritdoc/>
    public ValueTask<HeldLock> LockAsync(
        string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default)
    {
        _ = ResourceName.Create(resource);
        ManagedLock.Check(mode);
        options?.Check();
        return RequestAsync(resource, mode, options, cancellation);
    }

    /// <inheritdoc/>
    public ValueTask<LockGlimpse> GlimpseAsync(
        string resource, TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        UseAsync(each => each.GlimpseAsync(resource, timeout, cancellation), LockGlimpse.CheckTimeout(timeout), cancellation);

    /// <inheritdoc/>
    public ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default) =>
        UseAsync(session => session.GetStatusAsync(cancellation), timeout: null, cancellation);

    /// <summary>
    /// Refuses further requests. It takes no lock from its holder, whose work may still run: each stays until it is released or
    /// the process ends.
    /// </summary>
    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _isDisposed, 1) == 0 ? _sessions.LeaveAsync(_logger) : default;

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private async ValueTask<HeldLock> RequestAsync(
        string resource, LockMode mode, LockRequestOptions? options, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        using Activity? activity = LockTelemetry.BeginRequest(Name, resource, mode);
        bool isTry = options is not null && (options.Flags & LockFlags.NoQueue) != 0;
        Exception? failure = null;
        try
        {
            ThrowIfDisposed();
            for (LockdClient? session = _sessions.TryPin(options?.Beside); ; session = null)
            {
                LockRequestOptions? terms = options;
                if (session is null)
                {
                    TimeSpan? left = BoundedWaits.Left(options?.Timeout, started);
                    session = await PinAsync(left, retries: !isTry, cancellation).On(Lanes.Callers);
                    terms = options is null ? null : options with { Timeout = BoundedWaits.Left(options.Timeout, started) };
                }

                try
                {
                    return await session.LockAsync(resource, mode, terms, cancellation).On(Lanes.Callers);
                }
                catch (LockLostException) when (options?.Beside is null || session.LeaveRequested.IsCancellationRequested)
                {
                    // It goes on like a request that is made now, unless it belongs to a lock that was lost.
                }
                finally
                {
                    _ = session.UnpinAsync().AsTask();
                }
            }
        }
        catch (Exception e)
        {
            failure = e;
            throw;
        }
        finally
        {
            LockTelemetry.EndRequest(activity, Name, started, failure, isTry);
        }
    }

    private Task<LockdClient> PinAsync(TimeSpan? timeout, bool retries, CancellationToken cancellation)
    {
        ThrowIfDisposed();
        return _sessions.PinAsync(timeout < _connectTimeout ? timeout.Value : _connectTimeout, retries, cancellation);
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _isDisposed) != 0, this);

    private async ValueTask<T> UseAsync<T>(Func<LockdClient, ValueTask<T>> ask, TimeSpan? timeout, CancellationToken cancellation)
    {
        LockdClient session = await PinAsync(timeout, retries: false, cancellation).On(Lanes.Callers);
        try
        {
            return await ask(session).On(Lanes.Callers);
        }
        finally
        {
            _ = session.UnpinAsync().AsTask();
        }
    }
}
