using Medallion.Threading;

namespace Cluster.Locks.DistributedLock;

/// <summary>What the handles of <see cref="ClusterSynchronizationProvider"/> have beyond their interface.</summary>
public static class FencingTokens
{
    /// <summary>
    /// Greater than the token of every earlier writer of the same lock (S6); an upgrade gets a new one. Send it with each write,
    /// and have the storage reject smaller ones. The tokens of a semaphore's holders have no order.
    /// </summary>
    /// <exception cref="ArgumentException">The handle is another provider's.</exception>
    /// <exception cref="ObjectDisposedException">It was disposed.</exception>
    public static FencingToken GetFencingToken(this IDistributedSynchronizationHandle handle) =>
        (handle as FencedHandle)?.Token ?? throw new ArgumentException(
            $"this handle has no fencing token; acquire it through {nameof(ClusterSynchronizationProvider)}", nameof(handle));
}
