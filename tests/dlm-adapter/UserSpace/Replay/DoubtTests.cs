using System.Diagnostics;
using System.Text.Json;
using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A client that does not come back after a restart of lockd blocks what it may hold, and nothing else.</summary>
public sealed class DoubtTests
{
    private static readonly LockRequestOptions s_withValue = new() { Flags = LockFlags.ValBlk };

    // Release 0.9.0 discards a record in which a block begins with 5, and the cluster can go back to it below that level.
    [Theory]
    [InlineData(FeatureLevels.Rules - 1, 4)]
    [InlineData(FeatureLevels.Rules, 5)]
    public async Task A_lock_is_recorded_in_a_form_that_each_possible_successor_reads(uint level, byte lastKind)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        cluster[0].Daemon.FeatureLevel = level;
        await cluster[0].RestartAsync(isKilled: false);
        await (await cluster[0].ConnectAsync()).LockAsync("held", LockMode.EX);

        await cluster[0].StopAsync(isKilled: true);

        byte[] record = await File.ReadAllBytesAsync(cluster[0].Grants);
        List<byte> kinds = [];
        for (int at = 64; record[at] != 0; at += 64 * record[at + 1])
        {
            kinds.Add(record[at]);
        }

        Assert.Equal(lastKind, kinds.Max());
        await cluster[0].StartAsync(heals: false);
        await using LockdClient near = await LockdClient.ConnectAsync(cluster[0].Socket, "s");
        await cluster.EndsAsync(near.LockAsync("other", LockMode.EX), "another lock");
        await AssertHeldAsync(cluster, near, "held");
    }

    [Theory]
    [InlineData("s")]
    [InlineData("on-first-use")]
    public async Task An_absent_client_blocks_only_its_locks_through_restarts_and_then_goes_on(string space)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient absent = await cluster[0].ConnectAsync(space: space);
        LockdClient other = await cluster[1].ConnectAsync(space: space);
        byte[] value = [.. Enumerable.Repeat((byte)7, 32)];
        HeldLock valued = await absent.LockAsync("valued", LockMode.EX, s_withValue);
        valued.SetValueBlock(value);
        await valued.ConvertAsync(LockMode.PR, s_withValue);
        HeldLock below = await valued.LockAsync("below", LockMode.EX);
        await (await absent.LockAsync("released", LockMode.EX)).UnlockAsync();
        HeldLock inTheWay = await other.LockAsync("shared", LockMode.PR);
        Task converted = (await absent.LockAsync("shared", LockMode.PR)).ConvertAsync(LockMode.EX).AsTask();
        await absent.LockAsync("file", LockMode.EX, new() { Range = new LockRange(10, 19) });

        for (int restart = 0; restart < 3; restart++)
        {
            await cluster[0].StopAsync(isKilled: true);
            await cluster[0].StartAsync(heals: false);
            await using LockdClient near = await LockdClient.ConnectAsync(cluster[0].Socket, space);
            await cluster.EndsAsync(near.LockAsync("released", LockMode.EX), "a released lock");
            await cluster.EndsAsync(near.LockAsync("file", LockMode.EX, new() { Range = new LockRange(20, 29) }), "a range");
            await AssertHeldAsync(cluster, near, "file");
        }

        HeldLock reader = await cluster.EndsAsync(other.LockAsync("valued", LockMode.PR, s_withValue), "a shared lock");
        Assert.True(reader.IsValueValid);
        Assert.Equal(value, reader.ValueBlock.ToArray());
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => reader.LockAsync("below", LockMode.CR, LockRequestOptions.NoQueue).AsTask());
        cluster[0].Relay.Heal();
        await inTheWay.UnlockAsync();
        await Eventually.Ends(converted, "the conversion", cluster.Describe);
        await below.UnlockAsync();
        Assert.True((await cluster.EndsAsync(reader.LockAsync("below", LockMode.EX), "the sub-lock")).Token > below.Token);
        await AssertHeldAsync(cluster, other, "file");
        Assert.Null(absent.LostReason);
    }

    [Theory]
    [InlineData(LateHolder.Kill, true)]
    [InlineData(LateHolder.Fence, false)]
    public async Task A_paused_holder_in_doubt_does_not_cost_its_node_the_power(LateHolder action, bool isEvicted)
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, given => given with { Holders = given.Holders with { Action = action } });
        await using HolderProcess holder = await HolderProcess.StartAsync(cluster[0].Socket, "r");
        await holder.PauseAsync();

        await cluster[0].RestartAsync(isKilled: true);
        await cluster.UntilReadyAsync();
        await AssertHeldAsync(cluster, await cluster[0].ConnectAsync(), "r");

        await Eventually.Holds(() => cluster[0].Daemon.Calls.Split(' ').Contains("evict") == isEvicted, "the policy");
    }

    [Fact]
    public async Task A_lock_in_doubt_shows_its_process_and_ends_with_it()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await using HolderProcess holder = await HolderProcess.StartAsync(cluster[0].Socket, "r", LockFlags.Persistent);
        await holder.PauseAsync();
        await cluster[0].RestartAsync(isKilled: true);
        await cluster.UntilReadyAsync();
        LockdClient other = await cluster[1].ConnectAsync();
        await AssertHeldAsync(cluster, other, "r");

        Hosting.LockSpaceHost host = cluster[0].Lockd.Hosts.Single();
        string text = host.Inspector.Inspect(new LockQuestion { Topic = LockTopic.Processes, Locks = [$"{host.Id}/1"] }.ToText());
        LockProcess shown = JsonSerializer.Deserialize(text, InspectionJson.Default.LockProcessReport)!.Processes.Values.Single();
        Assert.Equal((holder.Id, true), (shown.Id, shown.InDoubt));
        holder.Kill();
        await cluster.EndsAsync(other.LockAsync("r", LockMode.EX), "the lock");
    }

    [Theory]
    [InlineData(Evidence.ConfirmedByHuman, false)]
    [InlineData(Evidence.LeaseExpired, true)]
    public async Task Each_session_is_released_by_itself_also_before_the_join(Evidence evidence, bool isByKey)
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(2, given => given with { RequiredEvidence = evidence });
        await using RawClient first = await RawClient.GreetedAsync(cluster[0].Socket, key: 1);
        await using RawClient second = await RawClient.GreetedAsync(cluster[0].Socket, key: 2);
        await first.TakeAsync(1, "a", Mode.Ex);
        await second.TakeAsync(1, "b", Mode.Ex);
        await cluster[0].StopAsync(isKilled: false);
        TaskCompletionSource mayJoin = new();
        cluster[0].Daemon.Joining = mayJoin.Task;
        Task starting = cluster[0].StartAsync();
        await ReleaseAsync(first.Welcome, 1);
        mayJoin.SetResult();
        await starting;
        await cluster[0].RestartAsync(isKilled: false);

        LockdClient other = await cluster[0].ConnectAsync();
        await cluster.EndsAsync(other.LockAsync("a", LockMode.EX), "the first lock");
        await AssertHeldAsync(cluster, other, "b");
        await ReleaseAsync(second.Welcome, 2);
        await cluster.EndsAsync(other.LockAsync("b", LockMode.EX), "the second lock");
        Assert.DoesNotContain("evict", cluster[0].Daemon.Calls, StringComparison.Ordinal);

        async Task ReleaseAsync(Welcome welcome, ulong key)
        {
            await using RawClient report = new(cluster[0].Socket);
            ReleaseHolder release =
                isByKey ? new() { Key = key } : new() { Member = welcome.Member, Sessions = { welcome.Session } };
            report.Send(new ClientMessage { ReleaseHolder = release });
            Assert.True((await report.ReceiveAsync()).HolderReleased.IsDone);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_cannot_report_gets_its_lost_lock_before_a_rival_and_keeps_its_others(bool isRestarted)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        RawClient lost = await RawClient.GreetedAsync(cluster[0].Socket);
        Granted before = await lost.TakeAsync(1, "job", Mode.Ex);
        await lost.TakeAsync(2, "other", Mode.Ex);
        LockdClient rival = await cluster[1].ConnectAsync();
        ValueTask<HeldLock> waiter = rival.LockAsync("job", LockMode.EX);
        await lost.DisposeAsync();
        await (isRestarted
            ? cluster[0].RestartAsync(isKilled: true)
            : Eventually.Holds(() => cluster[0].Daemon.Calls == "add evict", "the break"));

        await using RawClient again = await RawClient.GreetedAsync(cluster[0].Socket);
        Assert.True((await again.TakeAsync(1, "job", Mode.Ex)).Held.Token > before.Held.Token);
        Assert.False(waiter.IsCompleted);
        again.Send(new ClientMessage { Goodbye = new Goodbye() });
        await cluster.EndsAsync(waiter, "the rival");
        await AssertHeldAsync(cluster, rival, "other");
    }

    [Theory]
    [InlineData(true, LockFlags.None, false)]
    [InlineData(true, LockFlags.NoQueue, false)]
    [InlineData(true, LockFlags.None, true)]
    [InlineData(false, LockFlags.NoQueue, false)]
    public async Task It_gets_the_lost_lock_only_after_the_grace_also_by_a_try(bool isRestarted, LockFlags flags, bool isBarred)
    {
        TimeSpan grace = TimeSpan.FromMilliseconds(500);
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1, s => s with { FarewellTimeout = grace });
        RawClient lost = await RawClient.GreetedAsync(cluster[0].Socket);
        await lost.TakeAsync(1, "job", Mode.Ex);
        await (isRestarted ? cluster[0].StopAsync(isKilled: true) : Task.CompletedTask);
        await (isBarred ? File.WriteAllTextAsync($"{cluster[0].Socket}.s.no-replay", "") : Task.CompletedTask);
        long lostAt = Stopwatch.GetTimestamp();
        await lost.DisposeAsync();
        await (isRestarted ? cluster[0].StartAsync() : Eventually.Holds(() => cluster[0].Daemon.Calls == "add evict", "a break"));

        await using RawClient again = await RawClient.GreetedAsync(cluster[0].Socket);
        again.Send(new ClientMessage { TakeLock = new() { Lock = 1, Resource = "job", Mode = Mode.Ex, Flags = (uint)flags } });

        Assert.NotNull((await again.ReceiveAsync()).Granted);
        Assert.True(Stopwatch.GetElapsedTime(lostAt) > 0.9 * grace);
        again.Send(new ClientMessage { Goodbye = new Goodbye() });
    }

    [Fact]
    public async Task A_restart_does_not_linger_for_a_paused_client_that_cannot_report()
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, given => given with { LingerTimeout = 2 * Eventually.Deadline });
        await using HolderProcess paused = await HolderProcess.StartAsync(cluster[0].Socket, LockHolder.Inherited);
        await paused.PauseAsync();

        await Eventually.Ends(cluster[0].RestartAsync(isKilled: false), "the restart", cluster.Describe);

        await AssertHeldAsync(cluster, await cluster[0].ConnectAsync(), LockHolder.Inherited);
    }

    [Fact]
    public async Task A_lock_that_another_thread_may_still_replay_is_not_given_to_its_process()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using ReplayingClient slow = await ReplayingClient.OpenAsync(cluster[0].Socket);
        ReplayedLock held = await slow.TakeAsync(1, "r");
        await cluster[0].RestartAsync(isKilled: false);
        await using RawClient again = await RawClient.GreetedAsync(cluster[0].Socket);
        again.Send(new ClientMessage { TakeLock = new TakeLock(held.Take) { Flags = (uint)LockFlags.NoQueue } });
        Assert.Equal(Failure.NotAvailable, (await again.ReceiveAsync()).Failed.Failure);

        // It names its first session each time, as if the answer were lost. The release of that name then frees nothing.
        Assert.NotNull((await slow.ResumeAsync(held)).Replayed);
        await cluster[0].RestartAsync(isKilled: false);
        Assert.NotNull((await slow.ResumeAsync(held)).Replayed);
        await cluster[0].RestartAsync(isKilled: false);
        await slow.ReleaseFirstSessionAsync();
        await AssertHeldAsync(cluster, await cluster[0].ConnectAsync(), "r");
    }

    [Fact]
    public async Task Without_an_intact_record_the_lock_space_waits_for_the_replay_which_is_recorded_again()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        HeldLock held = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await cluster[0].StopAsync(isKilled: true);
        await File.WriteAllBytesAsync(cluster[0].Grants, (await File.ReadAllBytesAsync(cluster[0].Grants))[..128]);
        await cluster[0].StartAsync(heals: false);
        Assert.Equal((1, "add", "s"), (cluster[0].Logger.Count(4313), cluster[0].Daemon.Calls, cluster[0].Daemon.Waiting[0]));
        cluster[0].Relay.Heal();
        await cluster.UntilReadyAsync();

        await cluster[0].StopAsync(isKilled: true);
        await cluster[0].StartAsync(heals: false);

        await cluster.UntilReadyAsync();
        await AssertHeldAsync(cluster, await cluster[1].ConnectAsync(), "r");
        Assert.True(held.IsValid);
        cluster[0].Relay.Heal();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_report_of_a_last_session_keeps_one_that_has_a_key_or_is_of_an_earlier_lockd(bool hasKey)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        cluster[0].Daemon.TracksOrigins = hasKey;
        await using RawClient working = await RawClient.GreetedAsync(cluster[0].Socket, key: hasKey ? 1ul : 0);
        await working.TakeAsync(1, "kept", Mode.Ex);
        await (hasKey ? Task.CompletedTask : cluster[0].RestartAsync(isKilled: true));
        await using RawClient done = await RawClient.GreetedAsync(cluster[0].Socket);
        await done.TakeAsync(1, "done", Mode.Ex);
        await cluster[0].StopAsync(isKilled: true);
        TaskCompletionSource mayJoin = new();
        cluster[0].Daemon.Joining = mayJoin.Task;
        Task starting = cluster[0].StartAsync();

        await using RawClient report = new(cluster[0].Socket);
        report.Send(new ClientMessage { ReleaseHolder = new() { Member = done.Welcome.Member, IsLast = true } });
        Assert.True((await report.ReceiveAsync()).HolderReleased.IsDone);
        mayJoin.SetResult();
        await starting;

        LockdClient rival = await cluster[1].ConnectAsync();
        await cluster.EndsAsync(rival.LockAsync("done", LockMode.EX), "the released lock");
        await AssertHeldAsync(cluster, rival, "kept");
    }

    [Fact]
    public async Task Without_a_record_the_report_of_a_last_session_keeps_one_of_an_earlier_lockd()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using RawClient working = await RawClient.GreetedAsync(cluster[0].Socket);
        await working.TakeAsync(1, "kept", Mode.Ex);
        await cluster[0].RestartAsync(isKilled: true);
        await using RawClient done = await RawClient.GreetedAsync(cluster[0].Socket);
        await done.TakeAsync(1, "done", Mode.Ex);
        await cluster[0].RestartAsync(isKilled: true, losesGrants: true);

        await using RawClient report = new(cluster[0].Socket);
        report.Send(new ClientMessage { ReleaseHolder = new() { Member = done.Welcome.Member, IsLast = true } });

        Assert.True((await report.ReceiveAsync()).HolderReleased.IsDone);
        Assert.Equal((1, "s"), (cluster[0].Daemon.Holders, Assert.Single(cluster[0].Daemon.Waiting)));
    }

    [Fact]
    public async Task The_library_reports_no_last_session_while_it_uses_one_of_an_earlier_lockd()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        cluster[0].Daemon.TracksOrigins = false;
        HeldLock lost = await (await cluster[0].ConnectAsync(TimeSpan.Zero)).LockAsync("lost", LockMode.EX);
        await cluster[0].RestartAsync(isKilled: true);
        LockdClient later = await cluster[0].ConnectAsync(TimeSpan.Zero);
        await cluster.EndsAsync(later.LockAsync("later", LockMode.EX), "another lock");
        await cluster[0].RestartAsync(isKilled: true, losesGrants: true);
        int before = cluster[0].Relay.Accepted;

        await later.DisposeAsync();

        await Eventually.Holds(() => cluster[0].Relay.Accepted > before + 1, "the report to be repeated", cluster.Describe);
        Assert.Equal("s", Assert.Single(cluster[0].Daemon.Waiting));
        await lost.DisposeAsync();
        await cluster.EndsAsync((await cluster[0].ConnectAsync()).LockAsync("lost", LockMode.EX), "the lock");
    }

    private static Task<LockNotAvailableException> AssertHeldAsync(RestartingCluster cluster, LockdClient asker, string name) =>
        Assert.ThrowsAsync<LockNotAvailableException>(() => cluster.EndsAsync(
            asker.LockAsync(name, LockMode.CR, new() { Flags = LockFlags.NoQueue, Range = new LockRange(0, 10) }), "a denial"));
}
