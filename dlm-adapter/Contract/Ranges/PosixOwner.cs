using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>
/// One owner's locks on one file; <see cref="PosixLocks"/> documents each call. Each is a range lock, and all are of one
/// <see cref="RangeTerms.Family"/>, so they do not conflict with each other. A change first takes what replaces a lock and only
/// then releases it: a byte that stays locked is never free in between, whatever fails.
/// </summary>
internal sealed class PosixOwner(ILockSpace space, long set, string file, ulong owner, TimeSpan? deadlockInterval) : IDisposable
{
    private static long s_lastFamily;

    // POSIX has no queue order: a request is granted as soon as no held lock is in its way.
    private readonly LockRequestOptions _options = new()
    {
        Flags = LockFlags.NoOrder,
        Family = (ulong)Interlocked.Increment(ref s_lastFamily),
        Owner = $"POSIX owner {owner:x} of set {set}",
        DeadlockInterval = deadlockInterval,
        NoNoticeTimeout = true,
    };

    private readonly Lock _gate = new();

    // Changed only in a turn, and under the gate. The two lists correspond by position.
    private readonly List<PosixLock> _held = [];
    private readonly List<HeldLock> _locks = [];
    private readonly List<PosixLock> _waiting = [];
    private CancellationTokenSource _closing = new();
    private Task _lastTurn = Task.CompletedTask;

    public (string File, ulong Owner) Key => (file, owner);

    /// <summary>The calls under way; guarded by <see cref="PosixLocks"/>.</summary>
    public int Calls { get; set; }

    /// <summary>Meaningful while no call is under way.</summary>
    public bool HoldsNothing => _held.Count == 0;

    public PosixLock[] List(bool waiting)
    {
        lock (_gate)
        {
            return [.. waiting ? _waiting : _held];
        }
    }

    public async Task<bool> TryLockAsync(PosixLock wanted, CancellationToken cancellation)
    {
        using Turn turn = await TakeTurnAsync(cancellation).On(Lanes.Callers);
        LockRequestOptions options = OptionsOf(wanted, LockFlags.NoQueue);
        if (await space.TryLockAsync(file, wanted.Mode, options, cancellation).On(Lanes.Callers) is not { } granted)
        {
            return false;
        }

        await ChangeAsync(wanted.Range, wanted, granted, cancellation).On(Lanes.Callers);
        return true;
    }

    public async Task LockAsync(PosixLock wanted, CancellationToken cancellation)
    {
        CancellationToken closed;
        Task<HeldLock> request;
        using (await TakeTurnAsync(cancellation).On(Lanes.Callers))
        {
            closed = _closing.Token;
            request = WaitAsync(wanted, closed, cancellation);
        }

        // The owner's other threads go on meanwhile. From the grant on, a cancellation comes too late.
        HeldLock granted = await request.On(Lanes.Callers);
        using Turn turn = await TakeTurnAsync(CancellationToken.None).On(Lanes.Callers);
        if (closed.IsCancellationRequested)
        {
            await granted.UnlockAsync().On(Lanes.Callers);
            throw new OperationCanceledException(closed);
        }

        await ChangeAsync(wanted.Range, wanted, granted, CancellationToken.None).On(Lanes.Callers);
    }

    public async Task UnlockAsync(LockRange range, bool endsWaits, CancellationToken cancellation)
    {
        using Turn turn = await TakeTurnAsync(cancellation).On(Lanes.Callers);
        if (endsWaits)
        {
            using CancellationTokenSource closed = _closing;
            _closing = new CancellationTokenSource();
            closed.Cancel();
        }

        await ChangeAsync(range, added: null, granted: null, cancellation).On(Lanes.Callers);
    }

    public async Task<LockConflict?> TestAsync(PosixLock wanted, CancellationToken cancellation)
    {
        using Turn turn = await TakeTurnAsync(cancellation).On(Lanes.Callers);
        ulong family = _options.Family;
        return await space.FindConflictAsync(file, wanted.Mode, wanted.Range, family, cancellation).On(Lanes.Callers);
    }

    public void Dispose() => _closing.Dispose();

    private static bool Serves(HeldLock held, PosixLock part) => held.Range == part.Range && held.Mode == part.Mode;

    private LockRequestOptions OptionsOf(PosixLock wanted, LockFlags flags) =>
        _options with { Range = wanted.Range, Process = wanted.Process, Flags = _options.Flags | flags };

    private async Task<HeldLock> WaitAsync(PosixLock wanted, CancellationToken closed, CancellationToken cancellation)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(closed, cancellation);
        lock (_gate)
        {
            _waiting.Add(wanted);
        }

        try
        {
            LockRequestOptions options = OptionsOf(wanted, LockFlags.None);
            return await space.LockAsync(file, wanted.Mode, options, either.Token).On(Lanes.Callers);
        }
        finally
        {
            lock (_gate)
            {
                _waiting.Remove(wanted);
            }
        }
    }

    // In a turn. If it throws, the owner holds what it held before.
    private async Task ChangeAsync(LockRange range, PosixLock? added, HeldLock? granted, CancellationToken cancellation)
    {
        PosixChange change = PosixChange.Plan(_held, range, added);
        List<HeldLock> fresh = granted is null ? [] : [granted];
        List<HeldLock> replaced = _locks.GetRange(change.At, change.Count);
        try
        {
            // The owner's own locks cover each of these, so no other holder can be in their way. No old lock is kept, even if it
            // fits: while releases are on their way, the master answers a test with the newest lock of the family.
            IEnumerable<PosixLock> missing = change.Parts.Where(part => granted is null || !Serves(granted, part));
            fresh.AddRange(await RangeLocks.TakeAllAsync(missing.Select(TakeAsync)).On(Lanes.Callers));
        }
        catch
        {
            await RangeLocks.ReleaseAllAsync(fresh).On(Lanes.Callers);
            throw;
        }

        List<HeldLock> kept = change.Parts.ConvertAll(part => fresh.First(held => Serves(held, part)));
        lock (_gate)
        {
            _held.RemoveRange(change.At, change.Count);
            _held.InsertRange(change.At, change.Parts);
            _locks.RemoveRange(change.At, change.Count);
            _locks.InsertRange(change.At, kept);
        }

        await RangeLocks.ReleaseAllAsync(replaced.Concat(fresh.Except(kept))).On(Lanes.Callers);
        if (change.Weakens)
        {
            await AwaitMasterAsync(range, cancellation).On(Lanes.Callers);
        }

        async Task<HeldLock?> TakeAsync(PosixLock part) =>
            await space.LockAsync(file, part.Mode, OptionsOf(part, LockFlags.NoQueue), cancellation).On(Lanes.Callers);
    }

    // A release is not answered, but after F_UNLCK returns, F_SETLK must succeed on any node. A request follows it in order.
    private async Task AwaitMasterAsync(LockRange range, CancellationToken cancellation)
    {
        try
        {
            await space.FindConflictAsync(file, LockMode.NL, range, cancellation).On(Lanes.Callers);
        }
        catch (Exception e) when (e is LockException or OperationCanceledException)
        {
            // The change is made and cannot be taken back.
        }
    }

    // Turns are taken in the order of the calls.
    private async ValueTask<Turn> TakeTurnAsync(CancellationToken cancellation)
    {
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        lock (_gate)
        {
            earlier = _lastTurn;
            _lastTurn = earlier.IsCompleted ? ended.Task : BothAsync(earlier, ended.Task);
        }

        try
        {
            await earlier.Within(Lanes.Callers, null, cancellation).On(Lanes.Callers);
            return new Turn(ended);
        }
        catch
        {
            ended.SetResult();
            throw;
        }

        // Task.WhenAll would need the thread pool.
        static async Task BothAsync(Task first, Task second)
        {
            await first.On(Lanes.Callers);
            await second.On(Lanes.Callers);
        }
    }

    private readonly struct Turn(TaskCompletionSource ended) : IDisposable
    {
        public void Dispose() => ended.SetResult();
    }
}
