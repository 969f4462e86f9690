using Cluster.Locks.Contract.Coordination;
using Cluster.Threading;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>A <see cref="CountingSemaphore"/>.</summary>
internal sealed class FencedSemaphore(SessionSource sessions, string name, int maxCount) : IDistributedSemaphore
{
    public string Name => name;

    public int MaxCount => maxCount;

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = Waits.Checked(timeout);
        return sessions.TryAcquireAsync(
            async space =>
                await new CountingSemaphore(space, name, maxCount).TryAcquireAsync(limit, cancellationToken).On(Lanes.Callers)
                    is { } permit ? [permit] : null,
            cancellationToken).OrNull<IDistributedSynchronizationHandle>();
    }

    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        TryAcquireAsync(Waits.Checked(timeout), cancellationToken).OrThrow(Name);

    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquireAsync(timeout, cancellationToken).Block();

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AcquireAsync(timeout, cancellationToken).Block();
}
