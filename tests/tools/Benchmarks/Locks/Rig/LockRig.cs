using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Rig;

/// <summary>
/// A lock space over several members in this process: the product's members and their TLS links on loopback. Only the word of who is a member comes
/// from memory instead of a daemon.
/// </summary>
internal sealed class LockRig : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new();
    private readonly List<RigMember> _members = [];

    private LockRig()
    {
    }

    public RigMember this[int index] => _members[index];

    public static async Task<LockRig> StartAsync(int members)
    {
        LockRig rig = new();
        for (int i = 0; i < members; i++)
        {
            rig._members.Add(await RigMember.JoinAsync(rig._cluster, $"n{i + 1}"));
        }

        await rig.UntilGrantingAsync();
        return rig;
    }

    /// <summary>The member's machine is dead, and the others' group has stopped.</summary>
    public async Task KillAsync(RigMember victim)
    {
        _members.Remove(victim);
        victim.EndLease();
        _cluster.DeclareDown(victim.Node);
        await Eventually.Holds(
            () => victim.Space.LostReason is not null && _members.TrueForAll(m => m.Space.Status.State == LockSpaceState.Stopped), "the survivors to stop");
        await victim.DisposeAsync();
    }

    /// <summary>There is evidence that it is stopped: recovery begins.</summary>
    public void ProveStopped(RigMember victim) => _cluster.ProveStopped(victim.Node);

    public Task UntilGrantingAsync() =>
        Eventually.Holds(() => _members.TrueForAll(m => m.Space.Status.State == LockSpaceState.Granting), "all members granting", _cluster.Describe);

    public async ValueTask DisposeAsync()
    {
        foreach (RigMember member in _members)
        {
            await member.DisposeAsync();
        }
    }
}
