using System.Runtime.CompilerServices;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>What a lock manager needs of its daemon, from an <see cref="InMemoryCluster"/>. Users never get one.</summary>
internal sealed class InMemoryClient(InMemoryCluster cluster, InMemoryNode node) : IMembershipClient
{
    public ILease Lease { get; } = node.Lease;

    public MembershipSnapshot Current => cluster.SnapshotAt(node);

    public async IAsyncEnumerable<MembershipSnapshot> SnapshotsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            Task changed;
            lock (cluster.Gate)
            {
                changed = cluster.NextChange;
            }

            yield return Current;
            await changed.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    public IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation) =>
        throw new NotSupportedException("an in-memory cluster keeps no events");

    public Task<IGroupMembership> JoinGroupAsync(GroupJoinOptions options, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        return Task.FromResult<IGroupMembership>(cluster.Join(node, options));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
