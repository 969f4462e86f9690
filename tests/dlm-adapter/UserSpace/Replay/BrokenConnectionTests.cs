using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Sessions outlive their connection, whatever was lost with it.</summary>
public sealed class BrokenConnectionTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_operation_takes_effect_and_is_answered_once(bool losesRequests)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        SocketRelay relay = cluster[0].Relay;
        LockdClient client = await cluster[0].ConnectAsync();
        await using LockdClient other = await LockdClient.ConnectAsync(cluster[0].Socket, "s");
        TaskCompletionSource<LockMode> blocking = new();
        await client.LockAsync("wanted", LockMode.EX, new() { OnBlocking = (_, mode) => blocking.TrySetResult(mode) });
        HeldLock released = await client.LockAsync("released", LockMode.EX);
        HeldLock converted = await client.LockAsync("converted", LockMode.NL);
        HeldLock denied = await client.LockAsync("denied", LockMode.PR);
        HeldLock canceled = await client.LockAsync("denied", LockMode.NL);
        await other.LockAsync("denied", LockMode.PR);

        (relay.DropsRequests, relay.DropsAnswers) = (losesRequests, true);
        using CancellationTokenSource cancel = new();
        await released.UnlockAsync();
        Task conversion = converted.ConvertAsync(LockMode.EX).AsTask();
        Task denial = denied.ConvertAsync(LockMode.EX, LockRequestOptions.NoQueue).AsTask();
        Task cancellation = canceled.ConvertAsync(LockMode.EX, null, cancel.Token).AsTask();
        await cancel.CancelAsync();
        ValueTask<IReadOnlyList<OrphanedLock>> orphans = client.GetOrphansAsync();
        ValueTask<HeldLock> request = client.LockAsync("new", LockMode.EX);
        _ = other.LockAsync("wanted", LockMode.PR).AsTask();
        int requests = losesRequests ? 7 : 8;
        await Eventually.Holds(
            () => relay.Dropped > 0 && cluster[0].Lockd.GetStatus("s")!.Counters.Requests == requests, "the messages to be lost");
        relay.Cut();
        relay.Heal();

        await cluster.EndsAsync(request, "the request");
        await Eventually.Ends(conversion, "the conversion");
        await Assert.ThrowsAsync<LockNotAvailableException>(() => Eventually.Ends(denial, "the denial"));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Eventually.Ends(cancellation, "the cancellation"));
        Assert.Empty(await cluster.EndsAsync(orphans, "the orphans"));
        Assert.Equal(LockMode.PR, await Eventually.Ends(blocking.Task, "the blocking notice"));
        Contract.LockSpaceCounters counters = (await client.GetStatusAsync()).Counters;
        Assert.Equal((8, 3), (counters.Requests, counters.Conversions));
        await cluster.EndsAsync(other.LockAsync("released", LockMode.EX), "the released lock");
        Assert.Equal((LockMode.EX, LockMode.PR, "add"), (converted.Mode, denied.Mode, cluster[0].Daemon.Calls));
    }

    [Fact]
    public async Task A_client_that_comes_after_the_window_is_refused_and_keeps_its_lock_until_it_disposes_it()
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(1, settings => settings with { ReplayWindow = TimeSpan.FromMilliseconds(50) });
        await using ReplayingClient late = await ReplayingClient.OpenAsync(cluster[0].Socket);
        Protocol.ReplayedLock held = await late.TakeAsync(1, "r");
        await late.DisposeAsync();
        await Eventually.Holds(() => cluster[0].Daemon.Calls == "add evict", "the window to pass", cluster.Describe);

        Assert.True((await late.ResumeAsync(held)).Refused.IsFinal);
        LockdClient other = await cluster[0].ConnectAsync();
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => other.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
        await late.ReleaseFirstSessionAsync();
        await cluster.EndsAsync(other.LockAsync("r", LockMode.EX), "the lock");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_unlock_just_before_the_dispose_arrives_though_the_connection_is_broken(bool isBreakSeen)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        SocketRelay relay = cluster[0].Relay;
        LockdClient client = await cluster[0].ConnectAsync();
        HeldLock held = await client.LockAsync("r", LockMode.EX, new() { Flags = LockFlags.Persistent });
        relay.DropsRequests = true;
        if (isBreakSeen)
        {
            relay.Cut();
            await Eventually.Holds(() => relay.Accepted > 1, "the client to look for lockd");
        }

        await held.UnlockAsync();
        Task disposed = client.DisposeAsync().AsTask();
        relay.Cut();
        relay.Heal();
        await disposed;

        LockdClient other = await cluster[0].ConnectAsync();
        await cluster.EndsAsync(other.LockAsync("r", LockMode.EX), "the lock");
        Assert.Empty(await other.GetOrphansAsync());
    }

    [Fact]
    public async Task A_missing_socket_is_reported_as_such()
    {
        string path = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.sock");
        var failure = await Assert.ThrowsAsync<LockdConnectException>(() => LockdClient.ConnectAsync(path, "s"));
        Assert.Contains($"{path}: the file does not exist", failure.Message, StringComparison.Ordinal);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_process_that_is_killed_leaves_its_orphan_without_waiting_for_the_window()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using HolderProcess holder = await HolderProcess.StartAsync(cluster[0].Socket, "r", LockFlags.Persistent);
        LockdClient other = await cluster[0].ConnectAsync();
        holder.Kill();
        await Eventually.Holds(async () => (await other.GetOrphansAsync()).Count == 1, "the orphan", cluster.Describe);
    }

    [Fact]
    public async Task A_client_that_is_disposed_without_a_connection_releases_its_locks_before_the_window_has_passed()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        LockdClient client = await cluster[0].ConnectAsync();
        await client.LockAsync("r", LockMode.EX);
        cluster[0].Relay.Cut();
        await client.DisposeAsync();
        cluster[0].Relay.Heal();
        await cluster.EndsAsync((await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX), "the lock");
    }
}
