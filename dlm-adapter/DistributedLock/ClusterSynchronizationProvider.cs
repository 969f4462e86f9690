using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>
/// DistributedLock's locks, reader-writer locks and semaphores. None expires: it passes on when its handle is disposed, its
/// process has ended, or its node is fenced. Names have any length and are case-sensitive, and no lock is reentrant. Share one
/// provider in a process.
/// </summary>
/// <remarks>
/// A lock and the reader-writer lock of the same name are one resource, named by <see cref="ResourceNames.For(string)"/>. Read,
/// upgradeable and write locks are its modes CR, PW and EX. Acquiring throws <see cref="LockdConnectException"/> if lockd can't
/// be reached, and <see cref="LockLostException"/> if the session ends meanwhile.
/// </remarks>
public sealed class ClusterSynchronizationProvider :
    IDistributedLockProvider,
    IDistributedUpgradeableReaderWriterLockProvider,
    IDistributedSemaphoreProvider,
    IDisposable,
    IAsyncDisposable
{
    private readonly SessionSource _sessions;

    /// <summary>Uses this node's lockd. Connects when the first lock is acquired, and again after a session has ended.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="socketPath">The client socket of lockd.</param>
    public ClusterSynchronizationProvider(string space = "default", string socketPath = "/run/lockd/lockd.sock")
    {
        ArgumentException.ThrowIfNullOrEmpty(space);
        ArgumentException.ThrowIfNullOrEmpty(socketPath);
        _sessions = new SessionSource(() => new SharedSession(ConnectAsync(), isOwned: true));

        async Task<ILockSpace> ConnectAsync() => await LockdClient.ConnectAsync(socketPath, space).ConfigureAwait(false);
    }

    /// <summary>Uses a lock space of either manager. It remains the caller's, who disposes it after all handles.</summary>
    public ClusterSynchronizationProvider(ILockSpace space)
    {
        ArgumentNullException.ThrowIfNull(space);
        _sessions = new SessionSource(() => new SharedSession(Task.FromResult(space), isOwned: false));
    }

    /// <inheritdoc/>
    public IDistributedLock CreateLock(string name) => new FencedLock(_sessions, name);

    /// <inheritdoc/>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) => new FencedLock(_sessions, name);

    /// <inheritdoc/>
    public IDistributedUpgradeableReaderWriterLock CreateUpgradeableReaderWriterLock(string name) =>
        new FencedLock(_sessions, name);

    /// <inheritdoc/>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        return new FencedSemaphore(_sessions, name, maxCount);
    }

    /// <summary>Refuses further acquisitions. Handles stay valid; the session ends when the last one is disposed.</summary>
    public ValueTask DisposeAsync() => new(_sessions.CloseAsync());

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => _sessions.CloseAsync().GetAwaiter().GetResult();
}
