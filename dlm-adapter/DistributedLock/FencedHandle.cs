using System.Diagnostics;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Threading;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>A held lock or permit. It has no finalizer: an unreachable handle does not prove that its work is over.</summary>
/// <param name="locks">One, or the two of a name with '#'. The first has the token.</param>
internal sealed class FencedHandle(HeldLock[] locks) : IDistributedLockUpgradeableHandle
{
    // With a silent master, half an upgrade is undone in the background after this.
    private static readonly TimeSpan s_backTimeout = TimeSpan.FromSeconds(1);

    // Its own source, so that the session's later end is not signalled to the user of a disposed handle.
    private readonly CancellationTokenSource _lost =
        CancellationTokenSource.CreateLinkedTokenSource(locks[0].Lost, locks[^1].Lost);

    private int _disposed;

    public CancellationToken HandleLostToken
    {
        get
        {
            ThrowIfDisposed();
            return Array.Find(locks, each => each.Lost.IsCancellationRequested)?.Lost ?? _lost.Token;
        }
    }

    public FencingToken Token
    {
        get
        {
            ThrowIfDisposed();
            return locks[0].Token;
        }
    }

    public ValueTask<bool> TryUpgradeToWriteLockAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Waits.Checked(timeout);
        ThrowIfDisposed();
        return locks[^1].Mode == LockMode.PW
            ? ConvertAsync(limit, cancellationToken)
            : throw new InvalidOperationException($"'{locks[^1].Resource}' is no upgradeable read lock; upgrade it only once");
    }

    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        return OrThrowAsync(TryUpgradeToWriteLockAsync(Waits.Checked(timeout), cancellationToken));

        async ValueTask OrThrowAsync(ValueTask<bool> attempt)
        {
            if (!await attempt.On(Lanes.Callers))
            {
                throw Waits.TimedOut(locks[^1].Resource);
            }
        }
    }

    public bool TryUpgradeToWriteLock(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryUpgradeToWriteLockAsync(timeout, cancellationToken).Block();

    public void UpgradeToWriteLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        UpgradeToWriteLockAsync(timeout, cancellationToken).Block();

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
        {
            _lost.Dispose();
            for (int index = locks.Length - 1; index >= 0; index--)
            {
                await locks[index].DisposeAsync().On(Lanes.Callers);
            }
        }
    }

    public void Dispose() => DisposeAsync().Block();

    private async ValueTask<bool> ConvertAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        try
        {
            return await locks[0].TryConvertAsync(LockMode.EX, timeout, cancellation).On(Lanes.Callers)
                && (locks.Length == 1
                    || await locks[1].TryConvertAsync(LockMode.EX, Waits.Left(timeout, started), cancellation).On(Lanes.Callers));
        }
        catch (LockDeadlockException e)
        {
            throw new DeadlockException(e.Message, e);
        }
        finally
        {
            if (locks[0].Mode != locks[^1].Mode)
            {
                await ConvertBackAsync().Within(Lanes.Callers, s_backTimeout, CancellationToken.None).EndOn(Lanes.Callers);
            }
        }

        async Task ConvertBackAsync() => await locks[0].ConvertAsync(LockMode.PW, null, CancellationToken.None).On(Lanes.Callers);
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
}
