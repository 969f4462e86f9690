using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.InProcess.Testing;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Rig;

/// <summary>
/// A lock space over several members in this process: the product's members and their TLS links on loopback, or the in-memory
/// link. Their membership comes from memory instead of a daemon; asking the lease costs one reading of the real clock.
/// </summary>
internal sealed class LockRig : IAsyncDisposable
{
    // Locks at another member are measured as such, however much they are used.
    private static readonly LockSpaceSettings s_settings = new() { Name = "bench", MovesTrees = false };

    private readonly InMemoryCluster _cluster;
    private readonly List<RigMember> _members = [];

    private LockRig(bool inMemory) => _cluster = new InMemoryCluster { UsesSockets = !inMemory };

    public RigMember this[int index] => _members[index];

    public static async Task<LockRig> StartAsync(int members, bool inMemory = false)
    {
        LockRig rig = new(inMemory);
        for (int i = 0; i < members; i++)
        {
            InMemoryNode node = rig._cluster.AddNode($"n{i + 1}");
            rig._members.Add(new RigMember(node, await node.JoinAsync(s_settings)));
        }

        await rig.UntilAllAreAsync(LockSpaceState.Granting);
        return rig;
    }

    /// <summary>The member's machine is dead, and the others' group has stopped.</summary>
    public async Task KillAsync(RigMember victim)
    {
        _members.Remove(victim);
        victim.Node.Fail();
        await UntilAllAreAsync(LockSpaceState.Stopped);
        await victim.Space.DisposeAsync();
    }

    /// <summary>There is evidence that it is stopped: recovery begins.</summary>
    public void ProveStopped(RigMember victim) => victim.Node.Fence();

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private Task UntilAllAreAsync(LockSpaceState state) => Eventually.Holds(
        () => _members.TrueForAll(member => member.Space.Status.State == state),
        $"all members to be {state}",
        () => string.Join("; ", _members.Select(member => member.Space.Status)));
}
