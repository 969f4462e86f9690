using System.Runtime.CompilerServices;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.Tests.Support;

/// <summary>A process's view of the <see cref="FakeCluster"/> from one node.</summary>
public sealed class FakeClient(FakeCluster cluster, FakeNode node) : IMembershipClient
{
    public FakeNode Node { get; } = node;

    public ILease Lease => Node.Lease;

    public MembershipSnapshot Current => cluster.Snapshot(Node);

    /// <summary>Lock managers follow the snapshots for one thing only: whether their node is drained. Nothing else brings a new one.</summary>
    public async IAsyncEnumerable<MembershipSnapshot> SnapshotsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            Task next = Node.DrainingChanges;
            yield return Current;
            await next.WaitAsync(cancellation);
        }
    }

    /// <summary>No lock manager watches cluster events: the groups say all it needs. The stream stays silent.</summary>
    public async IAsyncEnumerable<ClusterEvent> WatchAsync(
        EventPosition after,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await Task.Delay(Timeout.Infinite, cancellation);
        yield break;
    }

    public async Task<IGroupMembership> JoinGroupAsync(GroupJoinOptions options, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        await cluster.AskAdmissionAsync(options).WaitAsync(cancellation);
        return cluster.Join(Node, options);
    }

    public Task<IReadOnlyList<KernelGroup>> ListKernelGroupsAsync(CancellationToken cancellation) =>
        Task.FromResult(cluster.KernelGroupsOf(Node));

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
