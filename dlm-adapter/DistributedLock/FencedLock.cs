using System.Diagnostics;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Threading;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>
/// A mutex or reader-writer lock. An upgradeable read lock is PW and a read lock CR: these go together, while PW excludes PW.
/// So there is one upgrade at a time, and as a conversion it goes before all waiting writers.
/// </summary>
internal sealed class FencedLock(SessionSource sessions, string name) : IDistributedLock, IDistributedUpgradeableReaderWriterLock
{
    private static readonly LockRequestOptions s_options = new() { NoNoticeTimeout = true };

    // Earlier releases lock only a hash of a name with '#', and all other clients the name itself. So this takes both, in order.
    private readonly string[] _resources =
        ResourceNames.For(name) is var hash && hash != name && ResourceName.TryCreate(name, out _) ? [hash, name] : [hash];

    public string Name { get; } = name;

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        TakeAsync<IDistributedSynchronizationHandle>(LockMode.EX, timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        TryAcquireAsync(Waits.Checked(timeout), cancellationToken).OrThrow(Name);

    public IDistributedSynchronizationHandle? TryAcquire(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquireAsync(timeout, cancellationToken).Block();

    public IDistributedSynchronizationHandle Acquire(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AcquireAsync(timeout, cancellationToken).Block();

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireWriteLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) =>
        TakeAsync<IDistributedSynchronizationHandle>(LockMode.EX, timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireWriteLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        TryAcquireWriteLockAsync(Waits.Checked(timeout), cancellationToken).OrThrow(Name);

    public IDistributedSynchronizationHandle? TryAcquireWriteLock(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquireWriteLockAsync(timeout, cancellationToken).Block();

    public IDistributedSynchronizationHandle AcquireWriteLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AcquireWriteLockAsync(timeout, cancellationToken).Block();

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireReadLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) =>
        TakeAsync<IDistributedSynchronizationHandle>(LockMode.CR, timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle> AcquireReadLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        TryAcquireReadLockAsync(Waits.Checked(timeout), cancellationToken).OrThrow(Name);

    public IDistributedSynchronizationHandle? TryAcquireReadLock(TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquireReadLockAsync(timeout, cancellationToken).Block();

    public IDistributedSynchronizationHandle AcquireReadLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AcquireReadLockAsync(timeout, cancellationToken).Block();

    public ValueTask<IDistributedLockUpgradeableHandle?> TryAcquireUpgradeableReadLockAsync(
        TimeSpan timeout, CancellationToken cancellationToken) =>
        TakeAsync<IDistributedLockUpgradeableHandle>(LockMode.PW, timeout, cancellationToken);

    public ValueTask<IDistributedLockUpgradeableHandle> AcquireUpgradeableReadLockAsync(
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        TryAcquireUpgradeableReadLockAsync(Waits.Checked(timeout), cancellationToken).OrThrow(Name);

    public IDistributedLockUpgradeableHandle? TryAcquireUpgradeableReadLock(
        TimeSpan timeout, CancellationToken cancellationToken) =>
        TryAcquireUpgradeableReadLockAsync(timeout, cancellationToken).Block();

    public IDistributedLockUpgradeableHandle AcquireUpgradeableReadLock(TimeSpan? timeout, CancellationToken cancellationToken) =>
        AcquireUpgradeableReadLockAsync(timeout, cancellationToken).Block();

    private ValueTask<T?> TakeAsync<T>(LockMode mode, TimeSpan timeout, CancellationToken cancellation)
        where T : class
    {
        TimeSpan limit = Waits.Checked(timeout);
        return sessions.TryAcquireAsync(space => TakeAllAsync(space, mode, limit, cancellation), cancellation).OrNull<T>();
    }

    private async ValueTask<HeldLock[]?> TakeAllAsync(
        ILockSpace space, LockMode mode, TimeSpan timeout, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        List<HeldLock> taken = [];
        try
        {
            foreach (string resource in _resources)
            {
                TimeSpan left = taken.Count == 0 ? timeout : Waits.Left(timeout, started);

                // A reader has had its turn at the first resource. Behind a writer at the second, it would wait for an upgrader
                // that waits for it.
                LockRequestOptions options = taken.Count == 0 ? s_options : s_options with
                {
                    Beside = taken[0],
                    Flags = s_options.Flags | (mode == LockMode.CR ? LockFlags.NoOrder : 0),
                };
                if (await space.TryLockAsync(resource, mode, left, options, cancellation).On(Lanes.Callers) is not { } held)
                {
                    return null;
                }

                taken.Add(held);
            }

            return [.. taken];
        }
        finally
        {
            if (taken.Count == 1 && _resources.Length > 1)
            {
                await taken[0].UnlockAsync().On(Lanes.Callers);
            }
        }
    }
}
