using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>
/// The record locks of fcntl(2) across the cluster, on either lock manager. A lock or an unlock replaces its owner's locks in its
/// range: they are split, and neighbours of one kind are merged. An owner belongs to this object: the same number elsewhere is
/// another owner. A failed node's locks pass on as any others do, once it is proven stopped. Safe for use by many threads.
/// </summary>
/// <remarks>
/// One owner's calls on one file take effect in their order, except that a lock that waits takes effect when it is granted. Calls
/// throw as <see cref="ILockSpace.LockAsync"/> does, and have changed nothing then; like it, they wait for the lease and for the
/// end of a recovery. Shared locks are range locks in PR, exclusive ones in EX.
/// </remarks>
/// <param name="space">The lock space. The caller disposes it, after this object.</param>
/// <exception cref="NotSupportedException">The space reconnects by itself, and so would hide the loss of these locks.</exception>
public sealed class PosixLocks(ILockSpace space) : IAsyncDisposable
{
    private static long s_lastSet;

    // Keeps the owners of two objects apart in the search for deadlocks.
    private readonly long _set = Interlocked.Increment(ref s_lastSet);
    private readonly ILockSpace _space = space is not IOutlivesSessions ? space : throw new NotSupportedException(
        $"a {space.GetType().Name} would not report the loss of POSIX locks; pass a LockdClient or a LockSpace");

    private readonly Lock _gate = new();
    private readonly Dictionary<(string File, ulong Owner), PosixOwner> _owners = [];
    private bool _isDisposed;

    /// <summary>
    /// As <see cref="LockRequestOptions.DeadlockInterval"/>. As in Linux, an owner counts as blocked while any of its threads is.
    /// </summary>
    public TimeSpan? DeadlockInterval { get; init; }

    /// <summary>F_SETLK: takes the lock unless another owner holds one in its way. Waiting requests do not count.</summary>
    /// <returns>False for a conflict (EAGAIN).</returns>
    public async Task<bool> TryLockAsync(PosixLock wanted, CancellationToken cancellation = default)
    {
        using Call call = Begin(wanted.File, wanted.Owner, wanted.Range);
        return await call.Owner.TryLockAsync(wanted, cancellation).On(Lanes.Callers);
    }

    /// <summary>F_SETLKW: takes the lock, waiting as long as another owner holds one in its way.</summary>
    /// <param name="wanted">The lock.</param>
    /// <param name="cancellation">Ends the wait. If the grant came first, the call succeeds.</param>
    /// <exception cref="LockDeadlockException">Owners wait for each other (EDEADLK).</exception>
    /// <exception cref="OperationCanceledException">Canceled, or ended by <see cref="ReleaseAllAsync"/>.</exception>
    public async Task LockAsync(PosixLock wanted, CancellationToken cancellation = default)
    {
        using Call call = Begin(wanted.File, wanted.Owner, wanted.Range);
        await call.Owner.LockAsync(wanted, cancellation).On(Lanes.Callers);
    }

    /// <summary>F_UNLCK. When it ends, the bytes are free for every node.</summary>
    /// <exception cref="LockRefusedException">Splitting a lock would exceed a limit of lockd (ENOLCK).</exception>
    public async Task UnlockAsync(string file, ulong owner, LockRange range, CancellationToken cancellation = default)
    {
        using Call call = Begin(file, owner, range);
        await call.Owner.UnlockAsync(range, endsWaits: false, cancellation).On(Lanes.Callers);
    }

    /// <summary>close(2): releases all the owner's locks on the file, and cancels its requests that wait there.</summary>
    public async Task ReleaseAllAsync(string file, ulong owner, CancellationToken cancellation = default)
    {
        using Call call = Begin(file, owner, LockRange.Whole);
        await call.Owner.UnlockAsync(LockRange.Whole, endsWaits: true, cancellation).On(Lanes.Callers);
    }

    /// <summary>F_GETLK: a lock of another owner that is in the way, with its process and node; null if there is none.</summary>
    public async Task<LockConflict?> TestAsync(PosixLock wanted, CancellationToken cancellation = default)
    {
        using Call call = Begin(wanted.File, wanted.Owner, wanted.Range);
        return await call.Owner.TestAsync(wanted, cancellation).On(Lanes.Callers);
    }

    /// <summary>The locks held through this object, by file, owner and position.</summary>
    public IReadOnlyList<PosixLock> ListHeld() => List(waiting: false);

    /// <summary>The requests of <see cref="LockAsync"/> that wait, by file, owner and age.</summary>
    public IReadOnlyList<PosixLock> ListWaiting() => List(waiting: true);

    /// <summary>
    /// Takes again, without waiting, what <see cref="ListHeld"/> returned in an earlier process. That process's locks ended with
    /// its membership of the lock space, so another owner may have held them in between.
    /// </summary>
    /// <returns>The locks that another owner is in the way of; all others are held. If it throws, some may be held.</returns>
    public async Task<IReadOnlyList<PosixLock>> RestoreAsync(
        IEnumerable<PosixLock> locks, CancellationToken cancellation = default)
    {
        PosixLock[] wanted = [.. locks];
        bool[] isHeld = await Task.WhenAll(wanted.Select(each => TryLockAsync(each, cancellation))).On(Lanes.Callers);
        return [.. wanted.Where((_, index) => !isHeld[index])];
    }

    /// <summary>Releases all locks and cancels all waiting requests.</summary>
    public async ValueTask DisposeAsync()
    {
        Call[] calls;
        lock (_gate)
        {
            _isDisposed = true;
            calls = [.. _owners.Values.Select(Begin)];
        }

        await Task.WhenAll(calls.Select(CloseAsync)).On(Lanes.Callers);

        static async Task CloseAsync(Call call)
        {
            using (call)
            {
                await call.Owner.UnlockAsync(LockRange.Whole, endsWaits: true, CancellationToken.None).On(Lanes.Callers);
            }
        }
    }

    private PosixLock[] List(bool waiting)
    {
        lock (_gate)
        {
            return
            [
                .. _owners.OrderBy(each => each.Key.File, StringComparer.Ordinal)
                    .ThenBy(each => each.Key.Owner)
                    .SelectMany(each => each.Value.List(waiting)),
            ];
        }
    }

    private Call Begin(string file, ulong owner, LockRange range)
    {
        _ = ResourceName.Create(file);
        if (RangeTerms.FindFault(range, LockFlags.None) is { } fault)
        {
            throw new ArgumentException(fault);
        }

        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (!_owners.TryGetValue((file, owner), out PosixOwner? found))
            {
                found = new PosixOwner(_space, _set, file, owner, DeadlockInterval);
                _owners.Add(found.Key, found);
            }

            return Begin(found);
        }
    }

    // Under the gate.
    private Call Begin(PosixOwner owner)
    {
        owner.Calls++;
        return new Call(this, owner);
    }

    private void End(PosixOwner owner)
    {
        lock (_gate)
        {
            if (--owner.Calls == 0 && owner.HoldsNothing)
            {
                _owners.Remove(owner.Key);
                owner.Dispose();
            }
        }
    }

    /// <summary>Keeps an owner that holds nothing from being forgotten during a call.</summary>
    private readonly record struct Call(PosixLocks Locks, PosixOwner Owner) : IDisposable
    {
        public void Dispose() => Locks.End(Owner);
    }
}
