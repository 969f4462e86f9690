using Cluster.Client;
using Cluster.Locks.InProcess;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Locks.Rig;

/// <summary>One member on a node of its own.</summary>
internal sealed class RigMember : IMembershipClient
{
    private readonly FakeClient _client;
    private readonly RigLease _lease = new();

    private RigMember(FakeClient client) => _client = client;

    public LockSpace Space { get; private set; } = null!;

    public FakeNode Node => _client.Node;

    public ILease Lease => _lease;

    public MembershipSnapshot Current => _client.Current;

    public static async Task<RigMember> JoinAsync(FakeCluster cluster, string node)
    {
        RigMember member = new(cluster.Connect(cluster.AddNode(node)));
        // Locks at another member are measured as such, however much they are used.
        member.Space = await LockManager.JoinAsync(member, new LockSpaceSettings { Name = "bench", MovesTrees = false });
        return member;
    }

    public void EndLease() => _lease.End();

    public IAsyncEnumerable<MembershipSnapshot> SnapshotsAsync(CancellationToken cancellation) => _client.SnapshotsAsync(cancellation);

    public IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation) => _client.WatchAsync(after, cancellation);

    public Task<IGroupMembership> JoinGroupAsync(GroupJoinOptions options, CancellationToken cancellation) => _client.JoinGroupAsync(options, cancellation);

    public ValueTask DisposeAsync() => Space.DisposeAsync();
}
