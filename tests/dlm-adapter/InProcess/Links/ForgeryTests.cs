using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Wire;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>n1 masters a resource, n2 holds it and n3 waits. Another process sends n1 an unlock in the name of n2.</summary>
public sealed class ForgeryTests
{
    [Theory]
    [InlineData(99, false, "the connection is plain")]
    [InlineData(2, false, "the connection is plain")]
    [InlineData(2, true, "has the connection's key")]
    public async Task A_stranger_is_refused_with_the_reason(uint node, bool hasKey, string reason)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        await using Stranger stranger = new(cluster[0], node, hasKey);
        stranger.SendUnlocksAs(cluster[1]);
        await Eventually.Holds(() => stranger.Status.LastError is not null, "the refusal", cluster.Describe);
        Assert.Contains(reason, stranger.Status.LastError, StringComparison.Ordinal);
        Assert.Equal(0, stranger.Status.Connects);
        await Eventually.Holds(() => cluster[0].Logger.ToString().Contains(reason, StringComparison.Ordinal), "the log line");
        await AssertOnlyHolderAsync(cluster, held, waiter);
    }

    [Fact]
    public async Task A_member_of_the_same_space_cannot_speak_for_another()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        long before = Refused(cluster);
        SendUnlocks(cluster[2], cluster[1], cluster[0]);
        await AssertDroppedAsync(cluster, before, held, waiter);
    }

    [Fact]
    public async Task A_member_on_the_same_node_cannot_speak_for_another()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        cluster.Members.Add(await TestMember.JoinAsync(cluster.Cluster, cluster[1].Node));
        await cluster.UntilReadyAsync();
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        long before = Refused(cluster);
        SendUnlocks(cluster[2], cluster[1], cluster[0]);
        await AssertDroppedAsync(cluster, before, held, waiter);
    }

    [Theory]
    [InlineData(2)] // n2 has a key, beside a plain member on its node
    [InlineData(3)] // n2 is plain too, but on another node
    public async Task A_plain_connection_speaks_only_for_plain_members_of_its_node(uint node)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await cluster.AddAsync(sendsKey: node == 2);
        ScriptedNode third = node == 2 ? cluster[1].Node : cluster.Cluster.AddNode("n3");
        third.SendsKeys = false;
        cluster.Members.Add(await TestMember.JoinAsync(cluster.Cluster, third));
        await cluster.UntilReadyAsync();
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        long before = Refused(cluster);
        await using Stranger stranger = new(cluster[0], node);
        stranger.SendUnlocksAs(cluster[1]);
        await AssertDroppedAsync(cluster, before, held, waiter);
    }

    // The limit of the plain protocol, and the proof that these frames would do harm in the other tests.
    [Fact]
    public async Task The_same_frames_count_when_they_name_a_plain_member_and_its_node()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, publishesKeys: false);
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        await using Stranger stranger = new(cluster[0], node: 2);
        stranger.SendUnlocksAs(cluster[1]);
        await Eventually.Ends(waiter, "a second holder", cluster.Describe);
        Assert.True(held.IsValid);
    }

    [Theory]
    [InlineData(true, "without the expected key")]
    [InlineData(false, "the connection is plain")]
    public async Task Another_cluster_with_the_same_numbers_is_refused(bool hasKeys, string reason)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        await using TestCluster other = await TestCluster.StartAsync(3, hasKeys);
        Assert.Equal(cluster[1].Space.Member, other[1].Space.Member);
        (HeldLock held, Task<HeldLock> waiter) = await ContendAsync(cluster);
        (HeldLock theirs, _) = await ContendAsync(other);
        other[0].Detour = cluster[0].EndPoint;
        other[0].Wire.Flap();
        await theirs.UnlockAsync();
        await Eventually.Holds(
            () => other[1].Space.Status.WaitsFor.Contains(reason, StringComparison.Ordinal), "the reason", other.Describe);
        await AssertOnlyHolderAsync(cluster, held, waiter);
    }

    private static long Refused(TestCluster cluster) => cluster[0].Space.Status.Counters.MessagesRefused;

    private static void SendUnlocks(TestMember forger, TestMember holder, TestMember master)
    {
        MemberPort port = forger.Network.Open(holder.Space.Member, new SilentReceiver());
        port.SetMembers([holder.AsMember(), master.AsMember()]);
        foreach (EncodedMessage message in Stranger.Unlocks(master))
        {
            Assert.True(port.TryQueue(master.Space.Member, message));
        }

        port.Flush(now: true);
    }

    private static async Task<(HeldLock Held, Task<HeldLock> Waiter)> ContendAsync(TestCluster cluster)
    {
        await Eventually.Ends(cluster[0].Lock("disk", LockMode.NL), "the master's lock");
        TaskCompletionSource isWanted = new(TaskCreationOptions.RunContinuationsAsynchronously);
        LockRequestOptions options = new() { OnBlocking = (_, _) => isWanted.TrySetResult() };
        HeldLock held = await Eventually.Ends(cluster[1].Lock("disk", LockMode.EX, options), "the holder's lock");
        Task<HeldLock> waiter = cluster[2].Lock("disk", LockMode.EX);
        await Eventually.Ends(isWanted.Task, "the waiter to reach the master");
        return (held, waiter);
    }

    private static async Task AssertDroppedAsync(TestCluster cluster, long before, HeldLock held, Task<HeldLock> waiter)
    {
        await Eventually.Holds(() => Refused(cluster) >= before + Stranger.Messages, "all to be dropped", cluster.Describe);
        Assert.Equal(LogBudget.MaxLines, cluster[0].Logger.Count(4104));
        await AssertOnlyHolderAsync(cluster, held, waiter);
    }

    private static async Task AssertOnlyHolderAsync(TestCluster cluster, HeldLock held, Task<HeldLock> waiter)
    {
        // The master answers in order: a grant to the waiter would come before this one.
        LockRequestOptions expedite = new() { Flags = LockFlags.Expedite };
        await Eventually.Ends(cluster[2].Lock("disk", LockMode.NL, expedite), "an answer of the master", cluster.Describe);
        Assert.Equal(1, cluster[2].Space.Status.Counters.Waiting);
        await held.UnlockAsync();
        Assert.True((await Eventually.Ends(waiter, "the waiter's turn", cluster.Describe)).Token > held.Token);
    }
}
