using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class LimitTests
{
    [Fact]
    public async Task Locks_are_limited_for_each_process_over_all_its_sessions_and_others_go_on()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { MaxLocksPerProcess = 2 });
        LockdClient client = await node.ConnectAsync();
        HeldLock parent = await client.LockAsync("a", LockMode.EX);
        await using RawClient raw = await RawClient.GreetedAsync(node.Socket);
        await raw.TakeAsync(1, "b", Mode.Ex);
        LockRefusedException refused =
            await Assert.ThrowsAsync<LockRefusedException>(() => parent.LockAsync("c", LockMode.EX).AsTask());
        Assert.Contains("--max-locks-per-process", refused.Message, StringComparison.Ordinal);

        // A failure that released clients know.
        raw.Send(new ClientMessage { TakeLock = new TakeLock { Lock = 2, Resource = "c", Mode = Mode.Ex } });
        Assert.Equal(Failure.NotAvailable, (await raw.ReceiveAsync()).Failed.Failure);
        await using HolderProcess other = await HolderProcess.StartAsync(node.Socket, "other");
        await parent.ConvertAsync(LockMode.PR);
        await parent.UnlockAsync();
        await Eventually.Ends(client.LockAsync("c", LockMode.EX).AsTask(), "a lock within the limit");
    }

    [Fact]
    public async Task Sessions_are_limited_for_each_process_and_a_broken_one_without_locks_does_not_count()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { MaxSessionsPerProcess = 1 });
        RawClient first = await RawClient.GreetedAsync(node.Socket);
        LockdConnectException refused = await Assert.ThrowsAsync<LockdConnectException>(node.ConnectAsync);
        Assert.Contains("--max-sessions-per-process", refused.Message, StringComparison.Ordinal);
        await first.DisposeAsync();
        await Eventually.Holds(() => node.Logger.Count(4204) == 1, "the session to be closed");
        await node.ConnectAsync();
    }

    [Fact]
    public async Task Memory_is_limited_orphans_count_and_can_still_be_adopted()
    {
        const int Bytes = 2 * 1024 * 1024;
        await using TrackedNode node =
            await TrackedNode.StartAsync(settings => settings with { MaxMemoryBytes = Bytes, UserSharePercent = 100 });
        LockdClient leaves = await node.ConnectAsync();
        await Task.WhenAll(Enumerable.Range(0, Bytes / 2 / ClientLimits.LockBytes)
            .Select(i => leaves.LockAsync($"r{i}", LockMode.EX, new() { Flags = LockFlags.Persistent }).AsTask()));
        await leaves.DisposeAsync();
        await Eventually.Holds(() => node.Logger.Count(4212) == 1, "the orphans");

        LockdClient client = await node.ConnectAsync();
        LockRefusedException refused =
            await Assert.ThrowsAsync<LockRefusedException>(() => client.LockAsync("more", LockMode.EX).AsTask());
        Assert.Contains("--max-memory", refused.Message, StringComparison.Ordinal);
        await (await client.LockAsync("r0", LockMode.EX, new() { Flags = LockFlags.Orphan })).UnlockAsync();
        await Eventually.Ends(client.LockAsync("more", LockMode.EX).AsTask(), "a lock within the limit");

        LockdConnectException full = await Assert.ThrowsAsync<LockdConnectException>(async () =>
        {
            for (int i = 0; i < Bytes / 4 / ClientLimits.ConnectionBytes; i++)
            {
                await node.ConnectAsync();
            }
        });
        Assert.Contains("--max-memory", full.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void When_the_queues_are_full_together_only_connections_that_are_far_behind_are_cut_off()
    {
        QueueBudget budget = new(maxBytesEach: 1_000_000, maxBytesTogether: 2_000_000);
        Assert.Equal((true, false), (budget.Allows(1_000_000), budget.Allows(1_000_001)));
        budget.Add(2_000_001);
        Assert.Equal((true, false), (budget.Allows(1000), budget.Allows(100_000)));
    }

    [Theory]
    [InlineData("ff01")]
    [InlineData("eda080")]
    [InlineData("c0af")]
    [InlineData("efbfbdff")]
    public async Task A_name_that_is_not_valid_UTF8_is_refused_with_the_reason(string hex)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using RawClient client = await RawClient.GreetedAsync(cluster[0].Socket);
        await client.TakeAsync(2, "\uFFFD\u0001", Mode.Ex); // What a lenient decoder makes of the first.
        byte[] name = Convert.FromHexString(hex);
        byte[] take = [0x08, 1, 0x12, (byte)name.Length, .. name, 0x18, (byte)Mode.Ex];
        client.SendBytes(RawClient.Frame([0x12, (byte)take.Length, .. take]));
        Assert.Contains("invalid UTF-8", (await client.ReceiveAsync()).Ended.Reason, StringComparison.Ordinal);
        await client.UntilClosedAsync();
    }

    [Fact]
    public async Task A_name_with_a_lone_surrogate_is_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockdClient client = await cluster[0].ConnectAsync();
        HeldLock parent = await client.LockAsync("r", LockMode.EX);
        await Assert.ThrowsAsync<ArgumentException>(() => client.LockAsync("a\uD800", LockMode.EX).AsTask());
        await Assert.ThrowsAsync<ArgumentException>(() => parent.LockAsync("a\uDC00", LockMode.EX).AsTask());
    }
}
