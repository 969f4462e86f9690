using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.InProcess.Testing;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class RecordedLockTests
{
    [Fact]
    public async Task A_holder_that_never_got_the_value_block_is_not_recorded_as_its_witness()
    {
        await using InMemoryCluster cluster = new();
        LockSpaceSettings settings = new() { Name = "s" };
        InMemoryNode master = cluster.AddNode("n1");
        LockSpace first = await master.JoinAsync(settings);
        LockSpace survivor = await cluster.AddNode("n2").JoinAsync(settings);
        await Eventually.Ends(first.LockAsync("r", LockMode.NL).AsTask(), "the master's lock");
        LockHistory history = new();
        RecordedLock held = await Eventually.Ends(history.AddUser(survivor).LockAsync("r", LockMode.PR), "PR");
        await Eventually.Ends(held.ConvertAsync(LockMode.CW, LockFlags.ValBlk), "CW, which neither reads nor writes the block");
        Assert.False(held.UsesValue);
        held.Write(); // shows the checker that CW is held

        using LockUsers ofMaster = new(history, [], 1);
        master.Fail();
        await ofMaster.PowerOffAsync();
        master.Fence();
        await Eventually.Ends(held.ConvertAsync(LockMode.CW, LockFlags.ValBlk), "the rebuilt block, which is invalid");

        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
    }
}
