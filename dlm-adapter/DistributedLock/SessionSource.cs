using Cluster.Locks.Contract;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>Acquires locks in a provider's present session, and replaces one that has ended.</summary>
internal sealed class SessionSource(Func<SharedSession> open)
{
    private readonly Lock _gate = new();
    private SharedSession? _current;
    private bool _isClosed;

    /// <summary>Null if <paramref name="take"/> gets no lock.</summary>
    public async ValueTask<FencedHandle?> TryAcquireAsync(
        Func<ILockSpace, ValueTask<HeldLock?>> take, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        SharedSession session = Use();
        HeldLock? held = null;
        try
        {
            held = await take(await session.Space.WaitAsync(cancellation).ConfigureAwait(false)).ConfigureAwait(false);
            return held is null ? null : new FencedHandle(held, session);
        }
        catch (LockDeadlockException e)
        {
            throw new DeadlockException(e.Message, e);
        }
        finally
        {
            if (held is null)
            {
                await session.RemoveUserAsync().ConfigureAwait(false);
            }
        }
    }

    public Task CloseAsync()
    {
        SharedSession? last;
        lock (_gate)
        {
            (last, _current, _isClosed) = (_current, null, true);
        }

        return last?.RemoveUserAsync() ?? Task.CompletedTask;
    }

    private SharedSession Use()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isClosed, typeof(ClusterSynchronizationProvider));
            if (_current is null or { HasEnded: true })
            {
                _ = _current?.RemoveUserAsync();
                _current = open();
            }

            _current.AddUser();
            return _current;
        }
    }
}
