using Cluster.Linearizability;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using static Cluster.Locks.UserSpace.Tests.TwoSpaces;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class EvictionTests
{
    [Fact]
    public async Task A_late_holder_loses_its_session_and_keeps_its_lock_until_it_has_released_it()
    {
        await using TrackedNode node = await StartAsync(TimeSpan.FromMilliseconds(200));
        LockHistory history = new();
        LockdClient late = await node.ConnectAsync();
        RecordedLock held = await history.AddUser(late).LockAsync("r", LockMode.EX);
        Task<RecordedLock> next = history.AddUser(await node.Others[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await Eventually.Holds(() => late.LostReason is not null, "the eviction");
        await node.UntilCallsAsync("add evict");
        Assert.StartsWith("evicted: its lock on 'r'", late.LostReason, StringComparison.Ordinal);
        Assert.Equal((1, 1), (Report(node)!.Evictions, node.Logger.Count(4330)));
        Assert.True(Holder(node).Evicted);

        held.Write();
        Assert.False(next.IsCompleted);
        await held.UnlockAsync();
        (await Eventually.Ends(next, "the next holder")).Write();
        Assert.Equal(Verdict.Linearizable, history.Check().Verdict);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task The_lock_of_an_evicted_process_passes_on_when_it_is_killed()
    {
        await using TrackedNode node = await StartAsync(TimeSpan.FromMilliseconds(200));
        await using HolderProcess holder = await HolderProcess.StartAsync(node.Socket, "r");
        Task<HeldLock> next = Take(await node.Others[0].ConnectAsync(), "r", LockMode.EX);
        Assert.StartsWith("lost evicted", await holder.NextLineAsync("the eviction"), StringComparison.Ordinal);
        Assert.False(next.IsCompleted);
        holder.Kill();
        Assert.True((await next).Token > holder.Token);
    }

    [Fact]
    public async Task Progress_moves_the_deadline_that_operators_see()
    {
        await using TrackedNode node = await StartAsync(TimeSpan.FromHours(1));
        HeldLock held = await Take(await node.ConnectAsync(), "r", LockMode.EX);
        Assert.Null(Holder(node).NoticeLeftMs);
        Task<HeldLock> next = Take(await node.Others[0].ConnectAsync(), "r", LockMode.EX);
        await Eventually.Holds(() => Report(node)!.Running == 1 && Holder(node).NoticeLeftMs < 3_599_900, "the deadline to run");
        long? left = null;
        await Eventually.Holds(
            () =>
            {
                held.ReportProgress();
                (long? before, left) = (left, Holder(node).NoticeLeftMs);
                return left > before;
            },
            "the deadline to move");
        await held.DisposeAsync();
        await next;
        await Eventually.Holds(() => Report(node) is { Running: 0, Evictions: 0 }, "the deadline to end");
    }

    [Fact]
    public async Task A_holder_is_not_evicted_for_a_try_and_gets_another_notice_for_a_request_that_waits()
    {
        await using TrackedNode node = await StartAsync(TimeSpan.FromMilliseconds(200));
        LockdClient client = await node.ConnectAsync();
        int notices = 0;
        await Take(client, "r", LockMode.EX, new() { OnBlocking = (_, _) => Interlocked.Increment(ref notices) });
        LockdClient other = await node.Others[0].ConnectAsync();
        LockRequestOptions attempt = new() { Flags = LockFlags.NoQueue | LockFlags.NoQueueBast };
        await Assert.ThrowsAsync<LockNotAvailableException>(() => Take(other, "r", LockMode.EX, attempt));
        await Eventually.Holds(() => notices == 1 && Holder(node).NoticeLeftMs is null, "the deadline to pass");
        Assert.Equal((null, 0), (client.LostReason, Report(node)!.Evictions));

        _ = other.LockAsync("r", LockMode.EX).AsTask();
        await Eventually.Holds(() => notices == 2 && client.LostReason is not null, "a second notice, and the eviction");
    }

    [Fact]
    public async Task The_deadline_moves_while_another_node_is_suspect()
    {
        await using TrackedNode node = await StartAsync(TimeSpan.FromHours(1));
        await Take(await node.ConnectAsync(), "r", LockMode.EX);
        _ = (await node.Others[0].ConnectAsync()).LockAsync("r", LockMode.EX).AsTask();
        await Eventually.Holds(() => Holder(node).NoticeLeftMs < 3_599_700, "the deadline to run");

        node.Node.Suspect(node.Others[0].Node, isSuspect: true);

        // Twice, because a pause of this process would move it once.
        (long? left, int moves) = (null, 0);
        await Eventually.Holds(
            () =>
            {
                (long? before, left) = (left, Holder(node).NoticeLeftMs);
                return left > before && ++moves >= 2;
            },
            "the deadline to move");
        node.Node.Suspect(node.Others[0].Node, isSuspect: false);
        await Eventually.Holds(() => Holder(node).NoticeLeftMs < left - 300, "the deadline to run again");
    }

    [Fact]
    public async Task By_default_a_notice_has_no_deadline()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using RawClient raw = await RawClient.GreetedAsync(node.Socket);
        Assert.Equal((0u, null), (raw.Welcome.NoticeTimeoutMs, Report(node)));
    }

    private static Task<TrackedNode> StartAsync(TimeSpan timeout) =>
        TrackedNode.StartAsync(settings => settings with { NoticeTimeout = timeout });

    private static NoticeDeadlineReport? Report(TrackedNode node) =>
        node.Ask(new LockQuestion { Topic = LockTopic.Member }, InspectionJson.Default.LockMemberReport).NoticeDeadlines;

    private static LockProcess Holder(TrackedNode node) => Assert.Single(node.Ask(
        new LockQuestion { Topic = LockTopic.Processes, Locks = [$"{node.Others.Cluster.Joined[1]}/1"] },
        InspectionJson.Default.LockProcessReport).Processes).Value;
}
