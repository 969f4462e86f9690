using System.Diagnostics;
using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Cluster.Locks.UserSpace.Client;
using Microsoft.Extensions.Time.Testing;
using static Cluster.Locks.UserSpace.Tests.TwoSpaces;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Neither manager refuses a try for a lock that has no user.</summary>
public sealed class FreeLockTests
{
    private readonly List<long> _triedAt = [Stopwatch.GetTimestamp()];

    private static LockRequestOptions Try => LockRequestOptions.NoQueue;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Two_nodes_take_turns_with_tries_alone(bool lockd, bool isCached)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces);
        FencingToken last = default;
        for (int turn = 0; turn < 1000; turn++)
        {
            await using HeldLock held =
                await TryFree(turn % 2 == 0 ? spaces.Other : isCached ? cache : spaces.Own, "r", LockMode.EX, Try);
            Assert.True(held.Token > last);
            last = held.Token;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cached_lock_excludes_only_what_its_user_has_asked_for(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces);
        await (await Take(cache, "r", LockMode.EX)).DisposeAsync();
        await using HeldLock reader = await Take(cache, "r", LockMode.PR);

        await (await TryFree(spaces.Other, "r", LockMode.PR, Try)).DisposeAsync();
        await Assert.ThrowsAsync<LockNotAvailableException>(() => Take(spaces.Other, "r", LockMode.EX, Try));
        Assert.True(reader.IsValid);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_grown_range_that_is_only_kept_gives_way(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces);
        await (await Take(cache, "f", LockMode.PW, new() { Range = new LockRange(0, 9), Grow = true })).DisposeAsync();
        Assert.Equal(1, cache.Count);

        await TryFree(spaces.Other, "f", LockMode.PW, Try with { Range = new LockRange(50, 59) });
        Assert.Equal(0, cache.Count);
    }

    [Fact]
    public async Task A_cached_lock_gives_way_after_a_restart_of_its_lockd()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        LockdClient client = await cluster[0].ConnectAsync();
        await using LockCache cache = new(client, new() { Time = new FakeTimeProvider() });
        await (await Take(cache, "r", LockMode.EX)).DisposeAsync();
        await cluster[0].RestartAsync(isKilled: true);
        await Take(client, "new", LockMode.EX);
        Assert.Equal(1, cache.Count);

        await TryFree(await cluster[1].ConnectAsync(), "r", LockMode.EX, Try);
        Assert.Equal(0, cache.Count);
    }

    // A busy machine can silence a holder for so long that a refusal is right. Only then is the try repeated.
    private async Task<HeldLock> TryFree(ILockSpace space, string resource, LockMode mode, LockRequestOptions options)
    {
        long earlier = _triedAt[Math.Max(0, _triedAt.Count - 2)];
        _triedAt.Add(Stopwatch.GetTimestamp());
        while (true)
        {
            try
            {
                return await Take(space, resource, mode, options);
            }
            catch (LockNotAvailableException) when (Stopwatch.GetElapsedTime(earlier) >= UseExchange.AnswerTimeout
                && Stopwatch.GetElapsedTime(_triedAt[^1]) < Eventually.Deadline)
            {
                await Task.Delay(20);
            }
        }
    }

    private static LockCache Cache(TwoSpaces spaces) => new(spaces.Own, new() { Time = new FakeTimeProvider() });
}
