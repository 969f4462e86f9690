using Cluster.Locks.Contract;
using Cluster.Threading;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>Acquires a provider's locks. An owned lock space is disposed when the provider is, and no acquisition runs.</summary>
internal sealed class SessionSource(ILockSpace space, bool isOwned)
{
    private readonly Lock _gate = new();
    private int _users = 1;
    private bool _isClosed;

    public ILockSpace Space => space;

    /// <summary>Null if <paramref name="take"/> gets no lock.</summary>
    public async ValueTask<FencedHandle?> TryAcquireAsync(
        Func<ILockSpace, ValueTask<HeldLock[]?>> take, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(ClusterSynchronizationProvider));
            _users++;
        }

        try
        {
            return await take(space).On(Lanes.Callers) is { } held ? new FencedHandle(held) : null;
        }
        catch (LockDeadlockException e)
        {
            throw new DeadlockException(e.Message, e);
        }
        finally
        {
            _ = RemoveUserAsync(closes: false);
        }
    }

    public Task CloseAsync() => RemoveUserAsync(closes: true);

    private Task RemoveUserAsync(bool closes)
    {
        bool isLast;
        lock (_gate)
        {
            isLast = !(closes && _isClosed) && --_users == 0;
            _isClosed |= closes;
        }

        return isLast && isOwned ? space.DisposeAsync().AsTask() : Task.CompletedTask;
    }
}
