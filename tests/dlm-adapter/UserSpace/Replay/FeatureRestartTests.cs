using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A restart of lockd under ranges, caches, glimpses, lock spaces that were joined on first use, and a drain.</summary>
public sealed class FeatureRestartTests
{
    [Theory]
    [InlineData(0, "s")]
    [InlineData(1, "s")]
    [InlineData(0, "on-first-use")]
    public async Task Ranges_stay_as_they_were_granted(int restarted, string space)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[restarted].ConnectAsync(space: space);
        LockdClient other = await cluster[1 - restarted].ConnectAsync(space: space);
        HeldLock bound = await other.LockAsync("f", LockMode.EX, Range(100, 199));
        HeldLock inTheWay = await other.LockAsync("f", LockMode.EX, Range(300, 399));
        HeldLock grown = await client.LockAsync("f", LockMode.EX, Range(10, 19) with { Grow = true });
        await bound.UnlockAsync();
        ValueTask<HeldLock> waiting = client.LockAsync("f", LockMode.EX, Range(350, 359));

        await cluster[restarted].RestartAsync(isKilled: false);
        await cluster.EndsAsync(client.LockAsync("new", LockMode.EX), "a new lock");

        Assert.Equal(new LockRange(0, 99), (await other.FindConflictAsync("f", LockMode.PR, new(99, 99)))?.Range);
        Assert.Null(await other.FindConflictAsync("f", LockMode.EX, new(100, 299)));
        await grown.ConvertAsync(LockMode.PR);
        Assert.Equal((new LockRange(0, 99), false), (grown.Range, waiting.IsCompleted));
        await inTheWay.UnlockAsync();
        Assert.Equal(new LockRange(350, 359), (await cluster.EndsAsync(waiting, "the request")).Range);

        await cluster[restarted].RestartAsync(isKilled: true);
        await cluster.EndsAsync(client.LockAsync("newer", LockMode.EX), "a new lock");
        Assert.Equal(new LockRange(0, 99), (await other.FindConflictAsync("f", LockMode.EX, new(0, 299)))?.Range);
    }

    [Fact]
    public async Task Posix_locks_keep_their_owners_and_can_be_split_and_merged_afterwards()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await using PosixLocks own = new(await cluster[0].ConnectAsync()), others = new(await cluster[1].ConnectAsync());
        await own.LockAsync(new("f", 1, true, new(0, 99), Process: 4711));
        await own.LockAsync(new("f", 1, false, new(40, 59), Process: 4711));

        await cluster[0].RestartAsync(isKilled: false);
        Assert.False(await Eventually.Ends(own.TryLockAsync(new("f", 2, true, new(50, 50))), "a denial", cluster.Describe));

        Assert.Equal(4711, (await others.TestAsync(new("f", 1, false, new(0, 0))))?.Process);
        Assert.Null(await others.TestAsync(new("f", 1, false, new(40, 59))));
        Assert.True(await own.TryLockAsync(new("f", 1, true, new(30, 69), Process: 4711)));
        await own.UnlockAsync("f", 1, new(10, 19));
        Assert.True(await others.TryLockAsync(new("f", 1, true, new(10, 19))));
        Assert.False(await others.TryLockAsync(new("f", 1, false, new(50, 50))));
    }

    [Fact]
    public async Task A_cached_lock_is_used_with_rising_tokens_and_recalled_after_a_restart()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[0].ConnectAsync();
        await using LockCache cache = new(client, new() { MaxIdle = TimeSpan.FromHours(1) });
        List<FencingToken> tokens = [await UseAsync(cache), await UseAsync(cache), await UseAsync(cache)];

        await cluster[0].RestartAsync(isKilled: true);
        await cluster.EndsAsync(client.LockAsync("new", LockMode.EX), "a new lock");
        Assert.Equal(1, cache.Count);
        for (int i = 0; i < 100; i++)
        {
            tokens.Add(await UseAsync(cache));
        }

        tokens.Add(await UseAsync(await cluster[1].ConnectAsync()));
        Assert.Equal(tokens.Distinct().Order(), tokens);

        async Task<FencingToken> UseAsync(ILockSpace space)
        {
            await using HeldLock held = await cluster.EndsAsync(space.LockAsync("r", LockMode.EX), "the lock");
            return held.Token;
        }
    }

    [Fact]
    public async Task A_glimpse_in_flight_is_answered_by_the_next_lockd()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[0].ConnectAsync();
        await (await cluster[1].ConnectAsync()).LockAsync("r", LockMode.EX, new() { OnGlimpse = _ => new byte[] { 42 } });
        await client.LockAsync("held", LockMode.EX);
        cluster[0].Relay.DropsRequests = true;
        ValueTask<LockGlimpse> glimpse = client.GlimpseAsync("r", TimeSpan.FromSeconds(60));

        await cluster[0].RestartAsync(isKilled: true);

        Assert.Equal(42, (await cluster.EndsAsync(glimpse, "the glimpse")).Value.Span[0]);
    }

    [Fact]
    public async Task The_next_lockd_does_not_repeat_the_number_of_a_question()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        ulong first = await AskAsync();
        await cluster[0].RestartAsync(isKilled: false);
        Assert.NotEqual(first, await AskAsync());

        async Task<ulong> AskAsync()
        {
            await using RawClient writer = new(cluster[0].Socket);
            writer.Send(new() { Hello = new() { Version = 1, Space = "s", AnswersGlimpses = true } });
            await writer.ReceiveAsync();
            await writer.TakeAsync(1, "r", Protocol.Mode.Ex);
            writer.Send(new() { TakeGlimpse = new() { Request = 2, Resource = "r", TimeoutMs = 60_000 } });
            ulong question = (await writer.ReceiveAsync()).AskValue.Question;
            writer.Send(new() { Goodbye = new() });
            await Eventually.Holds(() => cluster[0].Daemon.Holders == 0, "the release", cluster.Describe);
            return question;
        }
    }

    [Theory]
    [InlineData("s")]
    [InlineData("on-first-use")]
    public async Task During_a_drain_locks_survive_and_the_new_lockd_leaves_after_the_last(string space)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[0].ConnectAsync(space: space);
        HeldLock held = await client.LockAsync("r", LockMode.EX);
        LockdClient other = await cluster[1].ConnectAsync(space: space);
        cluster[0].Machine.Drain(true);

        await cluster[0].StopAsync(isKilled: false);
        File.Delete($"{cluster[0].Socket}.{(space == "s" ? "none" : "s")}.member"); // Or lockd waits a window for its holders.
        await cluster[0].StartAsync();
        await (await cluster.EndsAsync(client.LockAsync("more", LockMode.EX), "another lock")).UnlockAsync();

        await Eventually.Holds(() => client.LeaveRequested.IsCancellationRequested, "the request to leave");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => other.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
        Assert.Equal((true, false), (held.IsValid, cluster[0].Lockd.Drained.IsCompleted));
        await held.UnlockAsync();
        await Eventually.Ends(cluster[0].Lockd.Drained, "lockd to be free to leave", cluster.Describe);
    }

    [Fact]
    public async Task A_drain_does_not_end_the_new_lockd_while_it_restores_many_locks()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[0].ConnectAsync();
        foreach (int[] batch in Enumerable.Range(0, 40_000).Chunk(1000))
        {
            await Task.WhenAll(batch.Select(number => client.LockAsync($"r{number}", LockMode.EX).AsTask()));
        }

        cluster[0].Machine.Drain(true);
        await cluster[0].RestartAsync(isKilled: false);

        await cluster.EndsAsync(client.LockAsync("more", LockMode.EX), "another lock");
        Assert.False(cluster[0].Lockd.Drained.IsCompleted);
    }

    private static LockRequestOptions Range(ulong first, ulong last) => new() { Range = new LockRange(first, last) };
}
