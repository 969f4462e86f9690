using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;
using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>
/// DistributedLock's locks, reader-writer locks and semaphores. None expires: it passes on when its handle is disposed, its
/// process has ended, or its node is fenced. Names have any length and are case-sensitive, and no lock is reentrant.
/// </summary>
/// <remarks>
/// A lock and the reader-writer lock of the same name are one resource, named by <see cref="ResourceNames.For(string)"/>. Read,
/// upgradeable and write locks are its modes CR, PW and EX. Acquiring throws <see cref="LockdConnectException"/> if lockd can't
/// be reached in time, <see cref="LockSpaceUnavailableException"/> if the lock space does not answer, and
/// <see cref="LockLostException"/> if the session ends meanwhile.
/// </remarks>
public sealed class ClusterSynchronizationProvider :
    IDistributedLockProvider,
    IDistributedUpgradeableReaderWriterLockProvider,
    IDistributedSemaphoreProvider,
    IDisposable,
    IAsyncDisposable
{
    private readonly SessionSource _sessions;

    /// <summary>
    /// Uses the lock space "default" of this node's lockd. Earlier releases did so whatever the environment held, and their locks
    /// must exclude these. So <c>$CLUSTER_LOCKD_SOCKET</c> counts only on a machine without /run/lockd, and another lock space in
    /// <c>$CLUSTER_LOCK_SPACE</c> only causes a warning on standard error.
    /// </summary>
    public ClusterSynchronizationProvider()
        : this(LockdAddress.DefaultSpace)
    {
        if (Environment.GetEnvironmentVariable(LockdAddress.SpaceVariable) is { Length: > 0 } other and not "default")
        {
            Console.Error.WriteLine(
                $"warning: {nameof(ClusterSynchronizationProvider)} uses lock space 'default', but {LockdAddress.SpaceVariable} "
                + $"is '{other}', so its locks do not exclude those of other clients; pass the lock space to its constructor");
        }
    }

    /// <summary>Uses a lock space of this node's lockd, which it finds as the constructor without arguments does.</summary>
    public ClusterSynchronizationProvider(string space)
        : this(space, FindSocket())
    {
    }

    /// <summary>Uses this node's lockd through a <see cref="ClusterLocks"/> of its own.</summary>
    /// <param name="space">The lock space.</param>
    /// <param name="socketPath">The client socket of lockd. The environment does not change it.</param>
    public ClusterSynchronizationProvider(string space = "default", string socketPath = "/run/lockd/lockd.sock")
    {
        ArgumentException.ThrowIfNullOrEmpty(space);
        ArgumentException.ThrowIfNullOrEmpty(socketPath);
        _sessions = new SessionSource(new ClusterLocks(new() { Space = space, SocketPath = socketPath }), isOwned: true);
    }

    /// <summary>Uses a lock space of either manager. It remains the caller's, who disposes it after all handles.</summary>
    public ClusterSynchronizationProvider(ILockSpace space)
    {
        ArgumentNullException.ThrowIfNull(space);
        _sessions = new SessionSource(space, isOwned: false);
    }

    internal ILockSpace Space => _sessions.Space;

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

    private static string FindSocket() =>
        !Directory.Exists(Path.GetDirectoryName(LockdAddress.DefaultSocket))
        && Environment.GetEnvironmentVariable(LockdAddress.SocketVariable) is { Length: > 0 } path
            ? path
            : LockdAddress.DefaultSocket;
}
