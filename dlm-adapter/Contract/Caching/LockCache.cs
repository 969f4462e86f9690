using Cluster.Locks.Caching;

namespace Cluster.Locks.Contract;

/// <summary>
/// A lock space that keeps released locks, so that taking one again needs no message. It gives a lock back when another request
/// wants it, when it has too many or one is too old, when lockd is short of room, and when the node is drained. All promises of
/// <see cref="ILockSpace"/> hold, also between users of the same cache; each exclusive use has a greater token.
/// </summary>
/// <remarks>
/// Locks in CW, PR, PW and EX are kept, unless they were converted, had sub-locks, changed the value block, or are persistent. An
/// unused lock gives way to a request with <see cref="LockFlags.NoQueue"/> too, unless this process is paused. If the process
/// dies, a value block that it could have written under an unused lock is not valid. A
/// kept range serves the same range, and with <see cref="LockRequestOptions.Grow"/> any range within it.
/// </remarks>
public sealed class LockCache : ILockSpace, IDisposable
{
    private static readonly TimeSpan RenewTimeout = TimeSpan.FromSeconds(1);

    private readonly ILockSpace _space;
    private readonly ICacheBackend _backend;
    private readonly KeptLocks _kept;
    private readonly TimeProvider _time;
    private readonly ITimer _sweeps;
    private readonly CancellationTokenRegistration _loss;
    private CacheTerms _lastTerms = CacheTerms.Default;

    /// <summary>Puts a cache in front of a lock space, and owns it: disposing the cache disposes the space.</summary>
    /// <param name="space">A client of lockd, or a member of the in-process manager.</param>
    /// <param name="options">Null: the defaults.</param>
    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    /// <exception cref="NotSupportedException">The space is of another kind, or its lockd is of release 0.6.0.</exception>
    public LockCache(ILockSpace space, LockCacheOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(space);
        options ??= new LockCacheOptions();
        options.Check();
        if (space is not ICacheBackend { CacheRefusal: null } backend)
        {
            string why = (space as ICacheBackend)?.CacheRefusal
                ?? $"it is a {space.GetType().Name}; pass a LockdClient or a LockSpace";
            throw new NotSupportedException($"cannot cache the locks of lock space '{space.Name}': {why}");
        }

        (_space, _backend, _time) = (space, backend, options.Time);
        _kept = new KeptLocks(space, backend, options);
        backend.Pressure += percent => _kept.Shrink(percent);
        _loss = space.Lost.UnsafeRegister(_ => _kept.Close(), null);
        TimeSpan period = TimeSpan.FromMilliseconds(Math.Clamp(options.MaxIdle.TotalMilliseconds / 8, 1, 250));
        _sweeps = _time.CreateTimer(_ => _kept.Sweep(), null, period, period);
    }

    /// <inheritdoc/>
    public string Name => _space.Name;

    /// <inheritdoc/>
    public int ValueBlockSize => _space.ValueBlockSize;

    /// <inheritdoc/>
    public CancellationToken Lost => _space.Lost;

    /// <inheritdoc/>
    public string? LostReason => _space.LostReason;

    /// <inheritdoc/>
    public CancellationToken LeaveRequested => _space.LeaveRequested;

    /// <summary>How many unused locks are kept.</summary>
    public int Count => _kept.Count;

    /// <summary>How many requests a kept lock has served.</summary>
    public long Hits => _kept.Hits;

    /// <inheritdoc/>
    public ValueTask<HeldLock> LockAsync(
        string resource, LockMode mode, LockRequestOptions? options = null, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(resource);
        ManagedLock.Check(mode);
        CacheTerms terms = TermsOf(options);
        if (cancellation.IsCancellationRequested)
        {
            return ValueTask.FromCanceled<HeldLock>(cancellation);
        }

        CacheRequest request = terms.ToRequest(resource, mode);
        return _kept.TryLend(request, terms.Options, out KeptLock? toRenew) is { } lent ? new ValueTask<HeldLock>(lent)
            : toRenew is not null ? RenewAsync(toRenew, request, terms.Options, cancellation)
            : RequestAsync(request, terms.Options, cancellation);
    }

    /// <summary>
    /// Lock-ahead into the cache: takes those of the ranges that are free, as <see cref="RangeLocks.LockAheadAsync"/> does, and
    /// keeps them unused. The first use of each needs no message to its master.
    /// </summary>
    /// <param name="resource">What the ranges are part of.</param>
    /// <param name="mode">CW, PR, PW or EX.</param>
    /// <param name="ranges">What the caller expects to need.</param>
    /// <param name="options">Those of the later requests; their range and growth are ignored.</param>
    /// <param name="cancellation">Gives up all requests.</param>
    /// <returns>How many were granted. The cache gives them back like any other unused lock.</returns>
    /// <exception cref="ArgumentException">A lock with this mode or these options is not kept.</exception>
    public async Task<int> KeepAheadAsync(
        string resource,
        LockMode mode,
        IEnumerable<LockRange> ranges,
        LockRequestOptions? options = null,
        CancellationToken cancellation = default)
    {
        if (!TermsOf(options).ToRequest(resource, mode).IsCacheable)
        {
            throw new ArgumentException(
                $"cannot keep {mode} on '{resource}' ahead: use CW, PR, PW or EX, and only flags that concern the wait");
        }

        IReadOnlyList<HeldLock> taken =
            await this.LockAheadAsync(resource, mode, ranges, options, cancellation).ConfigureAwait(false);
        foreach (HeldLock each in taken)
        {
            _kept.PutUnused((LentLock)each);
        }

        return taken.Count;
    }

    /// <inheritdoc/>
    public ValueTask<LockGlimpse> GlimpseAsync(
        string resource, TimeSpan? timeout = null, CancellationToken cancellation = default) =>
        _space.GlimpseAsync(resource, timeout, cancellation);

    /// <inheritdoc/>
    public ValueTask<LockSpaceStatus> GetStatusAsync(CancellationToken cancellation = default) =>
        _space.GetStatusAsync(cancellation);

    /// <summary>Releases all unused locks.</summary>
    public void Clear() => _kept.Shrink(0);

    /// <summary>Releases the unused locks, then disposes the lock space.</summary>
    public async ValueTask DisposeAsync()
    {
        await _sweeps.DisposeAsync().ConfigureAwait(false);
        _loss.Unregister();
        _kept.Close();
        await _space.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>As <see cref="DisposeAsync"/>, and blocks meanwhile.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private CacheTerms TermsOf(LockRequestOptions? options)
    {
        CacheTerms last = _lastTerms;
        return options is null ? CacheTerms.Default
            : ReferenceEquals(options, last.Options) ? last
            : _lastTerms = new CacheTerms(options);
    }

    private async ValueTask<HeldLock> RenewAsync(
        KeptLock taken, CacheRequest request, LockRequestOptions options, CancellationToken cancellation)
    {
        long began = _time.GetTimestamp();
        TimeSpan timeout = options.Timeout < RenewTimeout ? options.Timeout.Value : RenewTimeout;
        FencingToken first;
        try
        {
            first = await _backend.RenewAsync(taken.Granted, taken.TokensToReserve, timeout, cancellation).ConfigureAwait(false);
        }
        catch
        {
            _kept.GiveBack(taken);
            throw;
        }

        if (_kept.TryLendRenewed(taken, first, options) is { } lent)
        {
            return lent;
        }

        if (options.Timeout is { } whole)
        {
            TimeSpan left = whole - _time.GetElapsedTime(began);
            options = left > TimeSpan.Zero
                ? options with { Timeout = left }
                : throw new LockTimeoutException($"{request.Mode} on '{request.Resource}' was not granted within {whole}");
        }

        return await RequestAsync(request, options, cancellation).ConfigureAwait(false);
    }

    private async ValueTask<HeldLock> RequestAsync(
        CacheRequest request, LockRequestOptions options, CancellationToken cancellation)
    {
        try
        {
            return await AskAsync().ConfigureAwait(false);
        }
        catch (LockRefusedException)
        {
            // Unused locks must not cost a user its request. lockd's pressure may have released them before the refusal arrived.
            Clear();
            return await AskAsync().ConfigureAwait(false);
        }

        ValueTask<HeldLock> AskAsync() => request.IsCacheable
            ? _kept.RequestAsync(request, options, parent: null, cancellation)
            : _space.LockAsync(request.Resource, request.Mode, options, cancellation);
    }
}
