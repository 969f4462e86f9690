using Cluster.Client;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>The in-memory link under real daemons.</summary>
[Tier(Tier.Full)]
public class InMemoryLinkTests
{
    [Fact]
    public async Task Two_members_on_a_link_and_one_on_another_node_pass_a_lock_around()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        await using MembershipClient here = await MembershipClient.ConnectAsync(cluster.Nodes[0].MembersSocket, cancellation);
        await using MembershipClient there = await MembershipClient.ConnectAsync(cluster.Nodes[1].MembersSocket, cancellation);
        LockSpaceSettings linked = new() { Name = "linked", Link = new InMemoryLink() };
        await using LockSpace one = await LockManager.JoinAsync(here, linked, cancellation);
        await using LockSpace two = await LockManager.JoinAsync(here, linked, cancellation);
        await using LockSpace apart = await LockManager.JoinAsync(there, linked with { Link = null }, cancellation);

        HeldLock held = await Eventually.Ends(one.LockAsync("r", LockMode.EX, null, cancellation).AsTask(), "the first lock");
        foreach (LockSpace next in new[] { two, apart, one, apart, two, one })
        {
            await Assert.ThrowsAsync<LockNotAvailableException>(() => Eventually.Ends(
                next.LockAsync("r", LockMode.CR, LockRequestOptions.NoQueue, cancellation).AsTask(), "the refusal"));
            Task<HeldLock> waiting = next.LockAsync("r", LockMode.EX, null, cancellation).AsTask();
            await held.UnlockAsync();
            FencingToken before = held.Token;
            held = await Eventually.Ends(waiting, "the next holder");
            Assert.True(held.Token > before);
        }

        await one.DisposeAsync();
        await Eventually.Ends(two.LockAsync("r", LockMode.EX, null, cancellation).AsTask(), "the lock of the member that left");
    }
}
