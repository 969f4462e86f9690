using Cluster.Client;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess.Testing;
using Cluster.Locks.Tests.Support;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.InProcess.Tests;

public sealed class InMemoryClusterTests
{
    private static readonly LockSpaceSettings s_settings = new() { Name = "s" };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_a_failed_node_held_is_granted_only_after_the_fence(bool wasMaster)
    {
        await using InMemoryCluster cluster = new();
        InMemoryNode victim = cluster.AddNode("n1");
        (LockSpace failing, LockSpace survivor) = (await victim.JoinAsync(s_settings), await JoinAsync(cluster, "n2"));
        await LockAsync(wasMaster ? failing : survivor, LockMode.NL);
        HeldLock held = await LockAsync(failing, LockMode.EX);
        Task<HeldLock> next = LockAsync(survivor, LockMode.EX);

        victim.Fail();
        Assert.Equal((false, false), (held.IsValid, held.Lost.IsCancellationRequested));
        await held.DisposeAsync();
        await failing.DisposeAsync();
        LockSpace late = await JoinAsync(cluster, "n3");
        await Eventually.Holds(() => survivor.Status.State == LockSpaceState.Stopped, "the survivor to stop");
        LockRequestOptions briefly = new() { Timeout = TimeSpan.FromMilliseconds(100) };
        await Assert.ThrowsAsync<LockTimeoutException>(() => late.LockAsync("r", LockMode.CR, briefly).AsTask());
        Assert.False(next.IsCompleted);

        victim.Fence();
        Assert.True((await next).Token > held.Token);
    }

    [Fact]
    public async Task A_space_that_accepts_an_expired_lease_goes_on_before_the_fence()
    {
        await using InMemoryCluster cluster = new();
        LockSpaceSettings settings = s_settings with { RequiredEvidence = Evidence.LeaseExpired };
        InMemoryNode victim = cluster.AddNode("n1");
        LockSpace survivor = await cluster.AddNode("n2").JoinAsync(settings);
        HeldLock held = await LockAsync(await victim.JoinAsync(settings), LockMode.EX);

        victim.Fail();
        Assert.True((await LockAsync(survivor, LockMode.EX)).Token > held.Token);
        Assert.Equal((false, false), (held.IsValid, held.Lost.IsCancellationRequested));

        victim.Fence();
        Assert.True(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_fenced_holder_is_signalled_first_and_each_failed_node_needs_its_own_fence()
    {
        await using InMemoryCluster cluster = new();
        (InMemoryNode first, InMemoryNode second) = (cluster.AddNode("n1"), cluster.AddNode("n2"));
        (LockSpace one, LockSpace two) = (await first.JoinAsync(s_settings), await second.JoinAsync(s_settings));
        LockSpace survivor = await JoinAsync(cluster, "n3");
        HeldLock held = await LockAsync(one, LockMode.PR);
        await LockAsync(two, LockMode.PR);

        second.Fail();
        first.Fence();
        first.Fence();
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.Equal("node n1 was fenced", one.LostReason);
        LockRequestOptions briefly = new() { Timeout = TimeSpan.FromMilliseconds(100) };
        await Assert.ThrowsAsync<LockTimeoutException>(() => survivor.LockAsync("r", LockMode.EX, briefly).AsTask());

        second.Fence();
        await LockAsync(survivor, LockMode.EX);
    }

    [Fact]
    public async Task A_lapsed_lease_keeps_the_locks_and_grants_nothing_until_it_is_renewed()
    {
        await using InMemoryCluster cluster = new();
        InMemoryNode node = cluster.AddNode("n1");
        LockSpace space = await node.JoinAsync(s_settings);
        HeldLock held = await LockAsync(space, LockMode.PR);
        for (int round = 0; round < 3; round++)
        {
            node.LapseLease();
            Task<HeldLock> asked = LockAsync(space, LockMode.PR);
            Assert.Equal((false, false, null), (held.IsValid, asked.IsCompleted, space.LostReason));
            Assert.Equal(1, space.Status.Counters.Waiting);
            node.RenewLease();
            Assert.True(held.IsValid);
            await asked;
        }
    }

    [Fact]
    public async Task A_member_that_leaves_needs_no_fence_and_disposing_the_cluster_ends_the_rest()
    {
        await using InMemoryCluster cluster = new();
        InMemoryNode node = cluster.AddNode("n1");
        (LockSpace one, LockSpace two) = (await node.JoinAsync(s_settings), await node.JoinAsync(s_settings));
        await LockAsync(one, LockMode.EX);
        Task<HeldLock> next = LockAsync(two, LockMode.EX);
        await one.DisposeAsync();
        HeldLock held = await next;

        await cluster.DisposeAsync();
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.Throws<ObjectDisposedException>(() => cluster.AddNode("n2"));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => node.JoinAsync(s_settings));
    }

    [Fact]
    public async Task What_a_daemon_would_refuse_is_refused()
    {
        await using InMemoryCluster cluster = new();
        InMemoryNode node = cluster.AddNode("n1");
        LockSpace space = await node.JoinAsync(s_settings);
        Assert.Throws<ArgumentException>(() => cluster.AddNode("n1"));
        await Assert.ThrowsAsync<MembershipException>(() => node.JoinAsync(new() { Name = "Orders" }));
        await Assert.ThrowsAsync<MembershipException>(
            () => node.JoinAsync(s_settings with { RequiredEvidence = Evidence.ObservedOff }));
        await Assert.ThrowsAsync<ArgumentException>(() => node.JoinAsync(s_settings with { ValueBlockSize = 3 }));
        await LockAsync(space, LockMode.EX);

        node.Fail();
        await Assert.ThrowsAsync<MembershipException>(() => node.JoinAsync(s_settings));
        Assert.Throws<InvalidOperationException>(node.RenewLease);
    }

    [Fact]
    public async Task While_nodes_fail_and_join_all_happens_as_if_in_one_order()
    {
        await using InMemoryCluster cluster = new();
        CapturingLogger log = new();
        LockHistory history = new();
        Queue<(InMemoryNode Node, LockUsers Users)> running = [];
        for (int number = 1; number <= 6; number++)
        {
            InMemoryNode node = cluster.AddNode($"n{number}");
            LockSpace space = await node.JoinAsync(s_settings with { Logger = log });
            running.Enqueue((node, new LockUsers(history, [space, space], number)));
            int goal = history.Count + 500;
            await Eventually.Holds(() => history.Count >= goal, "progress", log.ToString);
            if (running.Count > 3)
            {
                (InMemoryNode victim, LockUsers users) = running.Dequeue();
                victim.Fail();
                await Eventually.Ends(users.PowerOffAsync(), "the users to end with their machine");
                victim.Fence();
                users.Dispose();
            }
        }

        await Eventually.Ends(Task.WhenAll(running.Select(each => each.Users.FinishAsync())), "all users", log.ToString);
        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
        Assert.Empty(log.Errors);
    }

    private static Task<LockSpace> JoinAsync(InMemoryCluster cluster, string node) => cluster.AddNode(node).JoinAsync(s_settings);

    private static Task<HeldLock> LockAsync(LockSpace space, LockMode mode) =>
        Eventually.Ends(space.LockAsync("r", mode).AsTask(), $"a lock in {mode}", () => space.Status.ToString());
}
