using System.Reflection;
using Cluster.Locks.Contract;
using Microsoft.Extensions.Time.Testing;
using static Cluster.Locks.UserSpace.Tests.TwoSpaces;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class LockCacheTests
{
    // Nothing leaves such a cache by age.
    private static LockCacheOptions Timeless => new() { Time = new FakeTimeProvider() };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_request_serves_many_uses_each_with_a_greater_token_until_another_node_wants_the_lock(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = new(spaces.Own, Timeless);
        List<FencingToken> tokens = [];
        foreach (ILockSpace space in (ILockSpace[])[spaces.Other, .. Enumerable.Repeat(cache, 300), spaces.Other, cache])
        {
            await using HeldLock held = await Take(space, "r", LockMode.EX);
            tokens.Add(held.Token);
        }

        Assert.Equal(tokens.Distinct().Order(), tokens);
        Assert.Equal(301, cache.Hits + (await cache.GetStatusAsync()).Counters.Requests);
        Assert.InRange(cache.Hits, 290, 299); // A renewal that takes a second becomes a request.
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Users_of_one_cache_exclude_each_other_in_the_modes_that_they_asked_for(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = new(spaces.Own, Timeless);
        HeldLock first = await Take(cache, "r", LockMode.EX);
        await Assert.ThrowsAsync<LockNotAvailableException>(() => Take(cache, "r", LockMode.PR, LockRequestOptions.NoQueue));
        await first.DisposeAsync();

        TaskCompletionSource<(HeldLock, LockMode)> notice = new();
        HeldLock reader = await Take(
            cache, "r", LockMode.PR, new() { OnBlocking = (held, mode) => notice.TrySetResult((held, mode)) });
        await first.DisposeAsync();
        Assert.Equal((false, true, LockMode.PR), (first.IsValid, reader.IsValid, reader.Mode));
        await Assert.ThrowsAsync<LockReleasedException>(() => first.ConvertAsync(LockMode.NL).AsTask());
        await (await Take(cache, "r", LockMode.PR, LockRequestOptions.NoQueue)).DisposeAsync();
        await (await Take(spaces.Other, "r", LockMode.PR)).DisposeAsync();

        Task<HeldLock> writer = Take(cache, "r", LockMode.EX);
        Assert.Equal((reader, LockMode.EX), await Eventually.Ends(notice.Task, "the notice"));
        Assert.False(writer.IsCompleted);
        await reader.DisposeAsync();
        await (await writer).DisposeAsync();
    }

    [Fact]
    public async Task A_lock_that_is_converted_has_sub_locks_or_writes_its_value_block_is_not_kept()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: true);
        await using LockCache cache = new(spaces.Own, Timeless);
        await (await Take(cache, "r", LockMode.EX)).DisposeAsync();
        HeldLock held = await Take(cache, "r", LockMode.PR);
        FencingToken before = held.Token;
        await held.ConvertAsync(LockMode.EX, new() { Flags = LockFlags.QueCvt | LockFlags.ValBlk });
        Assert.Equal((LockMode.EX, true, 32), (held.Mode, held.Token > before, held.ValueBlock.Length));
        await held.DisposeAsync();

        held = await Take(cache, "r", LockMode.EX);
        HeldLock below = await held.LockAsync("x", LockMode.EX);
        Assert.Same(held, below.Parent);
        await Assert.ThrowsAsync<LockHasSubLocksException>(async () => await held.UnlockAsync());
        await held.DisposeAsync();
        Assert.False(below.IsValid);

        held = await Take(cache, "r", LockMode.EX, new() { Flags = LockFlags.ValBlk });
        held.SetValueBlock(new byte[32]);
        await held.DisposeAsync();
        Assert.Equal((0, 0), (cache.Count, (await cache.GetStatusAsync()).Counters.Held));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_callback_that_does_not_return_keeps_no_unused_lock_from_another_node(bool lockd)
    {
        using ManualResetEventSlim mayReturn = new();
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = new(spaces.Own, Timeless);
        TaskCompletionSource called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await (await Take(cache, "unused", LockMode.EX)).DisposeAsync();
        await (await Take(cache, "read", LockMode.EX)).DisposeAsync();
        await Take(cache, "read", LockMode.PR);
        HeldLock used = await Take(cache, "used", LockMode.EX, new() { OnBlocking = Stall });
        try
        {
            Task<HeldLock> next = Take(spaces.Other, "used", LockMode.EX);
            await Eventually.Ends(called.Task, "the callback");
            await Take(spaces.Other, "unused", LockMode.EX);
            await Take(spaces.Other, "read", LockMode.PR);
            await used.DisposeAsync();
            await next;
        }
        finally
        {
            mayReturn.Set();
        }

        void Stall(HeldLock held, LockMode mode)
        {
            called.SetResult();
            mayReturn.Wait();
        }
    }

    [Fact]
    public void A_lent_lock_leaves_no_member_of_a_held_lock_at_its_default() => Assert.Equal(
        ["DisposeAsync", "get_Range"], // Both only call others.
        typeof(LentLock).GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(method => method.IsVirtual && method.DeclaringType == typeof(HeldLock))
            .Select(method => method.Name)
            .Order(StringComparer.Ordinal));

    [Fact]
    public async Task Unused_locks_go_by_count_and_by_age()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: true);
        FakeTimeProvider time = new();
        await using LockCache cache = new(spaces.Own, new() { MaxLocks = 3, Time = time });
        await UseAsync(cache, 5);
        time.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(3, (await cache.GetStatusAsync()).Counters.Held);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(0, (await cache.GetStatusAsync()).Counters.Held);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_lease_a_cached_lock_is_not_granted(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = new(spaces.Own, Timeless);
        await (await Take(cache, "r", LockMode.PR)).DisposeAsync();
        spaces.OwnNode.Lease.RunOut();
        LockRequestOptions briefly = new() { Timeout = TimeSpan.FromMilliseconds(50) };
        await Assert.ThrowsAnyAsync<LockException>(() => Take(cache, "r", LockMode.PR, briefly));
        Assert.Equal(0, cache.Hits);
    }

    [Fact]
    public async Task A_cache_whose_session_has_ended_holds_up_no_other_process()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using LockCache cache = new(await node.ConnectAsync(), Timeless);
        await (await Take(cache, "r", LockMode.EX)).DisposeAsync();
        node.Ask(
            new Inspection.LockQuestion { Topic = Inspection.LockTopic.EndSessions, Process = Environment.ProcessId },
            Inspection.InspectionJson.Default.EndedSessionsReport);
        await Eventually.Holds(() => cache.Count == 0 && node.Daemon.Holders == 0, "the process to be released");
        await Assert.ThrowsAsync<LockLostException>(() => Take(cache, "r", LockMode.EX));
    }

    [Theory]
    [InlineData(1 << 20, 100)]
    [InlineData(2 << 20, 50)]
    public async Task Near_its_memory_limit_lockd_empties_the_caches_and_takes_no_lock_in_use(int bytes, int share)
    {
        await using TrackedNode node =
            await TrackedNode.StartAsync(settings => settings with { MaxMemoryBytes = bytes, UserSharePercent = share });
        await using LockCache cache = new(await node.ConnectAsync(), Timeless);
        HeldLock used = await Take(cache, "used", LockMode.EX);
        await UseAsync(cache, 300);
        Assert.Equal(300, cache.Count);

        // 512 locks are the limit.
        ILockSpace other = await node.ConnectAsync();
        for (int taken = 0; taken < 100; taken++)
        {
            await Take(other, $"other{taken}", LockMode.EX);
        }

        await Eventually.Holds(() => cache.Count <= 150, "the cache to shrink");
        Assert.True(used.IsValid);
    }

    [Fact]
    public async Task Unused_locks_cost_no_request_at_the_limit_of_a_process()
    {
        await using TrackedNode node = await TrackedNode.StartAsync(settings => settings with { MaxLocksPerProcess = 4 });
        await using LockCache cache = new(await node.ConnectAsync(), Timeless);
        await UseAsync(cache, 50);
        Assert.InRange(cache.Count, 0, 4);
    }

    [Fact]
    public async Task Bad_arguments_are_refused_with_a_reason()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: false);
        Assert.Throws<ArgumentException>(() => new LockCache(spaces.Own, new() { MaxLocks = 0 }));
        await using LockCache cache = new(spaces.Own, Timeless);
        Assert.Throws<NotSupportedException>(() => new LockCache(cache));
        await UseAsync(cache, 1);
        await Assert.ThrowsAsync<ArgumentException>(() => Take(cache, "", LockMode.EX));
        await Assert.ThrowsAsync<ArgumentException>(() => Take(cache, "r0", (LockMode)9));
        await Assert.ThrowsAsync<ArgumentException>(() => Take(cache, "r0", LockMode.EX, new() { Timeout = TimeSpan.Zero }));
        await Assert.ThrowsAsync<ArgumentException>(() => Take(cache, "r0", LockMode.EX, new() { Flags = LockFlags.QueCvt }));
    }

    private static async Task UseAsync(LockCache cache, int resources)
    {
        for (int each = 0; each < resources; each++)
        {
            await (await Take(cache, $"r{each}", LockMode.EX)).DisposeAsync();
        }
    }
}
