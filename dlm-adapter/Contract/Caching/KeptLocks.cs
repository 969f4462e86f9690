using Cluster.Consensus;
using Cluster.Locks.Caching;

namespace Cluster.Locks.Contract;

/// <summary>
/// Runs a <see cref="CacheTable"/> for many threads. Releases and conversions go to the lock space after the gate is left, but
/// before the call returns: so they are ahead of the request for which they clear the way. A manager may enter
/// under its own gate, so nothing calls the lock space under this one.
/// </summary>
internal sealed class KeptLocks(ILockSpace space, ICacheBackend backend, LockCacheOptions options)
{
    private readonly Lock _gate = new();
    private readonly CacheTable _table = new(options.MaxLocks, options.MaxIdle);
    private readonly long _started = options.Time.GetTimestamp();
    private MonotonicTime _now; // As of the last sweep, which spares each release a reading of the clock.
    private volatile bool _isClosed;
    private long _hits;

    public int Count => _table.Count;

    public long Hits => Volatile.Read(ref _hits);

    // Others wait for a process that has lost its locks, or is asked to leave, until it holds none.
    private bool MayKeep => !_isClosed && !space.Lost.IsCancellationRequested && !space.LeaveRequested.IsCancellationRequested;

    /// <summary>Null on a miss; then <paramref name="toRenew"/> may be a lock that only lacks tokens or the lease.</summary>
    public LentLock? TryLend(in CacheRequest request, LockRequestOptions asked, out KeptLock? toRenew)
    {
        using (Enter())
        {
            var taken = (KeptLock?)_table.Take(request);
            LentLock? lent = taken is null ? null : TryUse(taken, asked);
            toRenew = lent is null ? taken : null;
            return lent;
        }
    }

    /// <summary>Null if the renewal was in vain; then the lock is released.</summary>
    public LentLock? TryLendRenewed(KeptLock renewed, FencingToken firstToken, LockRequestOptions asked)
    {
        using (Enter())
        {
            _table.AddTokens(renewed, firstToken);
            LentLock? lent = TryUse(renewed, asked);
            if (lent is null)
            {
                _table.GiveBack(renewed);
            }

            return lent;
        }
    }

    public void GiveBack(KeptLock taken)
    {
        using (Enter())
        {
            _table.GiveBack(taken);
        }
    }

    /// <summary>Takes a new lock, which is kept after its use unless it is a sub-lock of <paramref name="parent"/>.</summary>
    public async ValueTask<HeldLock> RequestAsync(
        CacheRequest request, LockRequestOptions asked, LentLock? parent, CancellationToken cancellation)
    {
        KeptLock kept = new(request);
        LentLock lent = kept.User = new LentLock(this, kept, FencingToken.None, asked.OnBlocking, parent);
        LockRequestOptions own = asked with
        {
            OnRecall = granted => OnRecall(kept, granted),
            OnBlocking = (_, mode) => UserOf(kept)?.OnBlocking(mode),
        };
        kept.Granted = parent is null
            ? await space.LockAsync(request.Resource, request.Mode, own, cancellation).ConfigureAwait(false)
            : await parent.Kept.Granted.LockAsync(request.Resource, request.Mode, own, cancellation).ConfigureAwait(false);
        kept.Token = kept.Granted.Token;
        LockRange range = kept.Granted.Range;
        kept.Range = (range.First, range.Last);
        return lent;
    }

    /// <summary>False if the lock is detached: its user releases it directly.</summary>
    public bool TryPut(LentLock used)
    {
        using (Enter())
        {
            if (used.Use != LentLock.Usage.Lent)
            {
                return used.Use == LentLock.Usage.Returned;
            }

            used.Use = LentLock.Usage.Returned;
            used.Kept.User = null;
            if (MayKeep)
            {
                _table.Put(used.Kept, _now);
            }
            else
            {
                _table.GiveBack(used.Kept);
            }

            return true;
        }
    }

    /// <summary>Keeps a lock that no user has seen. Its token goes to the next user, who then needs no round trip.</summary>
    public void PutUnused(LentLock unseen)
    {
        FencingToken token = unseen.Token;
        using (Enter())
        {
            unseen.Kept.ReturnToken(token);
        }

        TryPut(unseen);
    }

    /// <summary>Makes the lock its user's own, before a conversion to <paramref name="wanted"/> or a like change.</summary>
    /// <returns>Ends when the lock has exactly the mode that its user has asked for.</returns>
    /// <exception cref="LockReleasedException">The user has released it.</exception>
    public Task DetachAsync(LentLock used, LockMode wanted)
    {
        using (Enter())
        {
            used.ThrowIfReturned();
            used.Use = LentLock.Usage.Detached;
            _table.Recall(used.Kept);
            if (used.Parent is null)
            {
                (ulong first, ulong last) = used.Kept.Range;
                _table.ClearWay(new CacheRequest(used.Resource, wanted, Terms: null, First: first, Last: last));
            }
        }

        return used.Kept.Lowering?.Task ?? Task.CompletedTask;
    }

    /// <summary>Keeps this percentage of the unused locks.</summary>
    public void Shrink(int percent)
    {
        using (Enter())
        {
            _table.Keep((int)((long)_table.Count * percent / 100));
        }
    }

    public void Sweep()
    {
        using (Enter())
        {
            _now = default(MonotonicTime) + options.Time.GetElapsedTime(_started);
            _table.Expire(_now);
            _table.Keep(MayKeep ? int.MaxValue : 0);
        }
    }

    public void Close()
    {
        _isClosed = true;
        Sweep();
    }

    private LentLock? TryUse(KeptLock taken, LockRequestOptions asked)
    {
        if (!backend.HoldsLease || !_table.TryUse(taken, out FencingToken token))
        {
            return null;
        }

        _hits++;
        return taken.User = new LentLock(this, taken, token, asked.OnBlocking, parent: null);
    }

    private bool OnRecall(KeptLock kept, HeldLock granted)
    {
        using (Enter())
        {
            kept.Granted = granted;
            _table.OnBlocking(kept);
            return kept.User is null;
        }
    }

    // A recalled lock gets no further user, so a late notice reaches the one that it was meant for, or none.
    private LentLock? UserOf(KeptLock recalled)
    {
        using (Enter())
        {
            return recalled.User;
        }
    }

    private Turn Enter()
    {
        _gate.Enter();
        return new Turn(this);
    }

    private void Leave()
    {
        if (_table.Released.Count == 0 && _table.Lowered.Count == 0)
        {
            _gate.Exit();
            return;
        }

        KeptLock[] released = [.. _table.Released.Cast<KeptLock>()];
        KeptLock[] lowered = [.. _table.Lowered.Cast<KeptLock>()];
        _table.Released.Clear();
        _table.Lowered.Clear();
        Array.ForEach(lowered, each => each.Lowering = new(TaskCreationOptions.RunContinuationsAsynchronously));
        _gate.Exit();

        // A release neither waits nor fails: a lock with sub-locks never comes back to the cache.
        Array.ForEach(released, each => _ = each.Granted.UnlockAsync().AsTask());
        Array.ForEach(lowered, each => _ = each.LowerAsync());
    }

    private readonly ref struct Turn(KeptLocks owner)
    {
        public void Dispose() => owner.Leave();
    }
}
