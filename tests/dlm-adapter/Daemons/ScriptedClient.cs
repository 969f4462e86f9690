using System.Runtime.CompilerServices;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.Tests.Support;

/// <summary>A process's view of the <see cref="ScriptedCluster"/> from one node.</summary>
internal sealed class ScriptedClient(ScriptedCluster cluster, ScriptedNode node) : IMembershipClient
{
    public ILease Lease => node.Lease;

    public MembershipSnapshot Current => node.Shown ?? cluster.SnapshotAt(node);

    /// <summary>Lock managers follow the snapshots only for drains and suspicions, so nothing else brings one.</summary>
    public async IAsyncEnumerable<MembershipSnapshot> SnapshotsAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            Task next = node.SnapshotChanges;
            yield return Current;
            await next.WaitAsync(cancellation);
        }
    }

    public IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation) =>
        throw new NotSupportedException("no lock manager watches the cluster's events");

    public async Task<IGroupMembership> JoinGroupAsync(GroupJoinOptions options, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (cluster.AsksAdmission && !options.Adopts && options.Admission is { } question)
        {
            IEnumerable<Task<string>> asked =
                cluster.MembersOf(options.Group).Select(member => Task.Run(() => cluster.Inspect(member.Id, question)));
            if (Array.Find(await Task.WhenAll(asked).WaitAsync(cancellation), answer => answer.Length > 0) is { } objection)
            {
                throw new MembershipException($"join of {options.Group}: {objection}");
            }
        }

        return cluster.Join(node, options);
    }

    public Task<IReadOnlyList<KernelGroup>> ListKernelGroupsAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<KernelGroup>>(
        [
            .. cluster.MembersOn(node).Where(member => member.IsKernelHeld)
                .Select(member => new KernelGroup(member.Group, member.Options.KernelLockSpace!, member.Id)),
        ]);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
