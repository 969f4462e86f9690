using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>A held lock or permit. It has no finalizer: an unreachable handle does not prove that its work is over.</summary>
internal sealed class FencedHandle(HeldLock held, SharedSession session) : IDistributedLockUpgradeableHandle
{
    // Its own source, so that the session's later end is not signalled to the user of a disposed handle.
    private readonly CancellationTokenSource _lost = CancellationTokenSource.CreateLinkedTokenSource(held.Lost);
    private int _disposed;

    public CancellationToken HandleLostToken
    {
        get
        {
            ThrowIfDisposed();
            return held.Lost.IsCancellationRequested ? held.Lost : _lost.Token;
        }
    }

    public FencingToken Token
    {
        get
        {
            ThrowIfDisposed();
            return held.Token;
        }
    }

    public ValueTask<bool> TryUpgradeToWriteLockAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Waits.Checked(timeout);
        ThrowIfDisposed();
        return held.Mode == LockMode.PW
            ? ConvertAsync(limit, cancellationToken)
            : throw new InvalidOperationException($"'{held.Resource}' is no upgradeable read lock; upgrade it only once");
    }

    public ValueTask UpgradeToWriteLockAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        return OrThrowAsync(TryUpgradeToWriteLockAsync(Waits.Checked(timeout), cancellationToken));

        async ValueTask OrThrowAsync(ValueTask<bool> attempt)
        {
            if (!await attempt.ConfigureAwait(false))
            {
                throw Waits.TimedOut(held.Resource);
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
            await held.DisposeAsync().ConfigureAwait(false);
            await session.RemoveUserAsync().ConfigureAwait(false);
        }
    }

    public void Dispose() => DisposeAsync().Block();

    private async ValueTask<bool> ConvertAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return await held.TryConvertAsync(LockMode.EX, timeout, cancellation).ConfigureAwait(false);
        }
        catch (LockDeadlockException e)
        {
            throw new DeadlockException(e.Message, e);
        }
    }

    private void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _disposed) != 0, this);
}
