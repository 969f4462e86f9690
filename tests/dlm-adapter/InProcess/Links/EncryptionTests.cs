using System.Collections.Concurrent;
using System.Net;
using Cluster.Consensus;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class EncryptionTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Resource_names_are_readable_on_the_wire_only_without_keys(bool hasKeys)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2, hasKeys);
        ConcurrentQueue<byte[]> seen = new();
        cluster[0].Wire.Tap = seen.Enqueue;
        await Eventually.Ends(cluster[0].Lock("salaries", LockMode.NL), "the master's lock");
        await Eventually.Ends(cluster[1].Lock("salaries", LockMode.EX), "a remote lock");
        byte[] bytes = [.. seen.SelectMany(part => part)];
        Assert.NotEmpty(bytes);
        Assert.Equal(hasKeys, bytes.AsSpan().IndexOf("salaries"u8) < 0);
    }

    [Fact]
    public async Task A_pair_uses_TLS_exactly_when_both_have_a_key()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await cluster.AddAsync(sendsKey: false);
        await cluster.UntilReadyAsync();
        await UntilKeysAsync(cluster, cluster[0], cluster[1].Network.KeyFingerprint, null);
        await UntilKeysAsync(cluster, cluster[1], cluster[0].Network.KeyFingerprint, null);
        await UntilKeysAsync(cluster, cluster[2], null, null);
        await WorkAsync(cluster, () => Task.CompletedTask);
    }

    [Fact]
    public async Task Links_switch_to_TLS_under_load_and_no_lock_is_lost()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, publishesKeys: false);
        await Eventually.Ends(cluster[0].Lock("kept", LockMode.NL), "the master's lock");
        HeldLock kept = await Eventually.Ends(cluster[1].Lock("kept", LockMode.EX), "a remote lock");
        Task<HeldLock> waiter = cluster[2].Lock("kept", LockMode.EX);
        await UntilKeysAsync(cluster, cluster[0], null, null);
        await WorkAsync(cluster, async () =>
        {
            // One member sees the new generation late, and meanwhile goes on in plain.
            cluster[0].Node.HoldBackChanges();
            cluster.Cluster.PublishKeys();
            await Eventually.Holds(() => cluster[1].Network.Peers.Any(p => p.Key is not null), "the first TLS link");
            cluster[0].Node.ReleaseChanges();
            await cluster.UntilReadyAsync();
        });
        foreach (TestMember member in cluster.Members)
        {
            await UntilKeysAsync(cluster, member, [.. cluster.Members.Except([member]).Select(m => m.Network.KeyFingerprint)]);
        }

        Assert.True(kept.IsValid);
        Assert.False(waiter.IsCompleted);
        await kept.UnlockAsync();
        await Eventually.Ends(waiter, "the request from before the switch");
    }

    // The cores' clocks stand still, so nothing is retransmitted: a frame that was dropped would stop the join for ever.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task What_a_joiner_sends_before_its_start_is_seen_waits_for_that_start(bool isConnected)
    {
        ScriptedCluster cluster = new();
        (ScriptedNode n1, ScriptedNode n2) = (cluster.AddNode("n1"), cluster.AddNode("n2"));
        CapturingLogger log = new();
        await using MemberNetwork first = MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), n1.Id, log);
        await using MemberNetwork second = MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), n2.Id, log);
        await using TcpCut wire = new(() => first.EndPoint);
        Task<LockSpace> Join(ScriptedNode node, string name, Func<MonotonicTime> clock) => LockManager.JoinAsync(
            cluster.Connect(node),
            new LockSpaceSettings { Name = name, Logger = log, Advertise = node == n1 ? wire.EndPoint.ToString() : null },
            node == n1 ? first : second,
            clock,
            CancellationToken.None);

        await using LockSpace? other1 = isConnected ? await Join(n1, "other", () => n1.Now) : null;
        await using LockSpace? other2 = isConnected ? await Join(n2, "other", () => n2.Now) : null;
        await Eventually.Holds(() => !isConnected || cluster.IsReady("other", 2), "the other space", log.ToString);

        MonotonicTime now = n1.Now;
        await using LockSpace present = await Join(n1, "s", () => now);
        await Eventually.Holds(() => cluster.IsReady("s", 1), "the first member", log.ToString);
        n1.HoldBackChanges();
        await using LockSpace joiner = await Join(n2, "s", () => now);
        await Eventually.Holds(() => joiner.Status.State == LockSpaceState.Recovering && wire.Bytes > 0, "the joiner to send");
        if (isConnected)
        {
            // Over the same connection, and so behind the joiner's first messages.
            await Eventually.Ends(other1!.LockAsync("r", LockMode.NL).AsTask(), "the master's lock");
            await Eventually.Ends(other2!.LockAsync("r", LockMode.EX).AsTask(), "a remote lock");
        }

        n1.ReleaseChanges();
        await Eventually.Holds(() => cluster.IsReady("s", 2), "the join", log.ToString);
        Assert.Equal(0, present.Status.Counters.MessagesRefused);
    }

    /// <summary>Waits until exactly these keys are connected to a member, ordered by node; null is a plain link.</summary>
    private static Task UntilKeysAsync(TestCluster cluster, TestMember member, params string?[] keys) => Eventually.Holds(
        () => member.Network.Peers.OrderBy(peer => peer.Node).Select(peer => peer.Key).SequenceEqual(keys),
        $"the links to {member.Node.Name}",
        cluster.Describe);

    private static async Task WorkAsync(TestCluster cluster, Func<Task> meanwhile)
    {
        LockHistory history = new();
        using LockUsers users = new(history, cluster.Members.SelectMany(m => new ILockSpace[] { m.Space, m.Space }), seed: 1);
        await Eventually.Holds(() => history.Count >= 1000, "the first operations", cluster.Describe);
        await meanwhile();
        int goal = history.Count + 1000;
        await Eventually.Holds(() => history.Count >= goal, "more operations", cluster.Describe);
        await Eventually.Ends(users.FinishAsync(), "the users to finish", cluster.Describe);
        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
        Assert.All(cluster.Members, m => Assert.Null(m.Space.LostReason));
        Assert.All(cluster.Members, m => Assert.Empty(m.Logger.Errors));
    }
}
