using System.Net;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Sessions outlive their lockd.</summary>
public sealed class RestartTests
{
    private static readonly LockRequestOptions s_withValue = new() { Flags = LockFlags.ValBlk };
    private static readonly byte[] s_value = [.. Enumerable.Range(1, 32).Select(each => (byte)each)];

    [Theory]
    [InlineData(0, false, false)]
    [InlineData(1, true, false)]
    [InlineData(0, false, true)]
    [InlineData(1, true, true)]
    public async Task All_that_a_session_holds_and_awaits_is_there_after_a_restart(int restarted, bool isKilled, bool losesGrants)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[restarted].ConnectAsync();
        LockdClient other = await cluster[1 - restarted].ConnectAsync();
        HeldLock valued = await client.LockAsync("valued", LockMode.EX, s_withValue);
        valued.SetValueBlock(s_value);
        await valued.ConvertAsync(LockMode.PR, s_withValue);
        HeldLock below = await valued.LockAsync("below", LockMode.EX);
        await client.LockAsync("persistent", LockMode.EX, new() { Flags = LockFlags.Persistent });
        HeldLock inTheWay = await other.LockAsync("shared", LockMode.PR);
        HeldLock converting = await client.LockAsync("shared", LockMode.PR);
        Task converted = converting.ConvertAsync(LockMode.EX).AsTask();
        HeldLock awaited = await other.LockAsync("awaited", LockMode.EX);
        ValueTask<HeldLock> waiting = client.LockAsync("awaited", LockMode.EX);
        FencingToken token = below.Token;

        await cluster[restarted].RestartAsync(isKilled, losesGrants);
        await cluster.EndsAsync(client.LockAsync("new", LockMode.EX), "a new lock");

        Assert.Equal((true, token, null), (below.IsValid, below.Token, client.LostReason));
        HeldLock reader = await other.LockAsync("valued", LockMode.PR, s_withValue);
        Assert.True(reader.IsValueValid);
        Assert.Equal(s_value, reader.ValueBlock.ToArray());
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => reader.LockAsync("below", LockMode.CR, LockRequestOptions.NoQueue).AsTask());
        Assert.False(converted.IsCompleted || waiting.IsCompleted);
        await inTheWay.UnlockAsync();
        await awaited.UnlockAsync();
        await Eventually.Ends(converted, "the conversion");
        Assert.True((await cluster.EndsAsync(waiting, "the request")).Token > awaited.Token);
        await below.UnlockAsync();
        Assert.True((await cluster.EndsAsync(reader.LockAsync("below", LockMode.EX), "the sub-lock")).Token > token);
        await client.DisposeAsync();
        Assert.Equal("persistent", Assert.Single(await (await cluster[restarted].ConnectAsync()).GetOrphansAsync()).Resource);
    }

    [Fact]
    public async Task A_value_that_is_written_while_no_lockd_runs_arrives()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[1].ConnectAsync();
        HeldLock keeper = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.NL, s_withValue);
        HeldLock held = await client.LockAsync("r", LockMode.EX, s_withValue);
        await cluster[1].Lockd.HandOverAsync();
        await Eventually.Holds(() => cluster[1].Relay.Accepted > 1, "the client to look for lockd");
        await cluster[1].Lockd.DisposeAsync();

        held.SetValueBlock(s_value);
        await held.UnlockAsync();
        await cluster[1].StartAsync();

        await Eventually.Ends(keeper.ConvertAsync(LockMode.PR, s_withValue).AsTask(), "the reader", cluster.Describe);
        Assert.True(keeper.IsValueValid);
        Assert.Equal(s_value, keeper.ValueBlock.ToArray());
    }

    [Fact]
    public async Task Locks_survive_a_second_restart_during_their_replay_and_one_of_all_lockds_at_once()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        HeldLock held = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        ValueTask<HeldLock> waiter = (await cluster[1].ConnectAsync()).LockAsync("r", LockMode.EX);
        cluster[0].Daemon.Registering = new TaskCompletionSource().Task;
        await cluster[0].RestartAsync(isKilled: true);
        await Eventually.Holds(() => cluster[0].Daemon.Calls == "add add", "the replay to begin", cluster.Describe);
        cluster[0].Daemon.Registering = Task.CompletedTask;

        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync(isKilled: true)));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync()));
        await cluster.UntilReadyAsync();

        LockdClient third = await cluster[1].ConnectAsync();
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => third.LockAsync("r", LockMode.CR, LockRequestOptions.NoQueue).AsTask());
        Assert.Equal((true, false), (held.IsValid, waiter.IsCompleted));
        await held.UnlockAsync();
        Assert.True((await cluster.EndsAsync(waiter, "the waiter")).Token > held.Token);
    }

    [Fact]
    public async Task When_the_window_has_passed_the_locks_are_lost_and_pass_on_once_they_are_disposed()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[1].ConnectAsync(TimeSpan.FromMilliseconds(50));
        HeldLock held = await client.LockAsync("r", LockMode.EX);
        ValueTask<HeldLock> waiter = (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await cluster[1].StopAsync(isKilled: true);
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss");
        await cluster[1].StartAsync();

        Assert.Contains("not resumed within", client.LostReason, StringComparison.Ordinal);
        await cluster.EndsAsync((await cluster[1].ConnectAsync()).LockAsync("unrelated", LockMode.EX), "another lock");
        Assert.Equal((false, false), (held.IsValid, waiter.IsCompleted));
        await held.DisposeAsync();
        await cluster.EndsAsync(waiter, "the waiter");
    }

    [Fact]
    public async Task A_client_that_does_not_replay_is_notified_as_ever_and_its_neighbour_keeps_its_lock()
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, settings => settings with { FarewellTimeout = Eventually.Deadline });
        HeldLock kept = await (await cluster[0].ConnectAsync()).LockAsync("kept", LockMode.EX);
        await using RawClient old = await RawClient.GreetedAsync(cluster[0].Socket);
        Assert.Equal((0u, 0ul), (old.Welcome.ReplayWindowMs, (await old.TakeAsync(1, "r", Mode.Ex)).Held.Seal));

        Task restarted = cluster[0].RestartAsync(isKilled: false);
        Assert.NotNull((await old.ReceiveAsync()).Ended);
        old.Send(new ClientMessage { Goodbye = new Goodbye() });
        await restarted;

        LockdClient next = await cluster[0].ConnectAsync();
        await cluster.EndsAsync(next.LockAsync("r", LockMode.EX), "the old client's lock");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => next.LockAsync("kept", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
        Assert.True(kept.IsValid);
    }

    [Fact]
    public async Task In_a_space_that_accepts_an_expired_lease_a_broken_connection_loses_the_locks_at_once()
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, settings => settings with { RequiredEvidence = Evidence.LeaseExpired });
        HeldLock held = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        cluster[0].Relay.Cut();
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss");
        cluster[0].Relay.Heal();
    }

    [Fact]
    public async Task An_older_member_that_joins_during_a_restart_ends_the_new_lockd_once_and_is_no_misconfiguration()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        HeldLock held = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await cluster[0].StopAsync(isKilled: true);
        ScriptedNode node = cluster.Cluster.AddNode("old");
        await using MemberNetwork network =
            MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), node.Id, NullLogger.Instance);
        LockSpaceHostOptions options = new()
        {
            Name = "s",
            Policy = MasteringPolicy.LowestSlot,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            Abilities = Abilities.None,
            Logger = NullLogger.Instance,
        };
        await using LockSpaceHost old = await LockSpaceHost.JoinAsync(cluster.Cluster.Connect(node), network, options, default);
        await cluster[0].StartAsync();

        string reason = await Eventually.Ends(cluster[0].Lockd.Ended, "the end", cluster.Describe);
        Assert.Contains("earlier release", reason, StringComparison.Ordinal);
        Assert.False(cluster[0].Lockd.IsMisconfigured);
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss", cluster.Describe);
        await held.DisposeAsync();
        await cluster[0].Lockd.DisposeAsync();
        Assert.True(File.Exists($"{cluster[0].Socket}.s.no-replay"));
        await cluster[0].StartAsync();
        await cluster.EndsAsync((await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX), "the lock");
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false, "shutting down")]
    [InlineData(true, "older release")]
    public async Task Beside_a_member_of_an_older_release_a_restart_loses_the_locks(bool isKilled, string reason)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        LockdClient client = await cluster[0].ConnectAsync();
        HeldLock held = await client.LockAsync("r", LockMode.EX);
        ScriptedNode node = cluster.Cluster.AddNode("old");
        await using MemberNetwork network =
            MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), node.Id, NullLogger.Instance);
        LockSpaceHostOptions options = new()
        {
            Name = "s",
            Policy = MasteringPolicy.LowestSlot,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            Abilities = Abilities.None,
            Logger = NullLogger.Instance,
        };
        await using LockSpaceHost old = await LockSpaceHost.JoinAsync(cluster.Cluster.Connect(node), network, options, default);
        await Eventually.Holds(() => cluster[0].Logger.Count(4305) == 1, "lockd to bar replay", cluster.Describe);

        await cluster[0].RestartAsync(isKilled);
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss", cluster.Describe);
        await held.DisposeAsync();

        Assert.Contains(reason, client.LostReason, StringComparison.Ordinal);
        await cluster.EndsAsync((await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX), "the lock");
        Assert.False(old.Loss.IsLost);
    }
}
