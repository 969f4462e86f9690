using Cluster.Locks.Contract;
using Microsoft.Extensions.Time.Testing;
using static Cluster.Locks.UserSpace.Tests.TwoSpaces;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class CachedRangeTests
{
    private const int Blocks = 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_lone_writer_needs_one_request(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces.Own);
        List<FencingToken> tokens = [];
        for (int block = 0; block < Blocks; block++)
        {
            tokens.Add(await WriteAsync(cache, block));
        }

        Assert.Equal((1, Blocks - 1), ((await cache.GetStatusAsync()).Counters.Requests, cache.Hits));
        tokens.Add(await WriteAsync(spaces.Other, 3));
        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Writers_of_interleaved_blocks_cause_notices_only_without_lock_ahead(bool lockd, bool locksAhead)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache even = Cache(spaces.Own), odd = Cache(spaces.Other);
        LockCache[] writers = [even, odd];
        for (int writer = 0; locksAhead && writer < 2; writer++)
        {
            LockRange[] own = [.. Enumerable.Range(0, Blocks / 2).Select(each => Block((2 * each) + writer))];
            Assert.Equal(own.Length, await writers[writer].KeepAheadAsync("f", LockMode.PW, own));
        }

        for (int block = 0; block < Blocks; block++)
        {
            await WriteAsync(writers[block % 2], block);
        }

        long notices = (await even.GetStatusAsync()).Counters.Notices + (await odd.GetStatusAsync()).Counters.Notices;
        Assert.Equal(locksAhead ? (0, Blocks) : (Blocks - 1, 0), (notices, even.Hits + odd.Hits));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_kept_range_serves_nothing_outside_it_and_gives_way_only_where_it_is_wanted(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces.Own);
        await Take(spaces.Other, "f", LockMode.EX, new() { Range = Block(5) });
        await WriteAsync(cache, 0);
        await WriteAsync(cache, 9);
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => Take(cache, "f", LockMode.PW, new() { Range = Block(5), Grow = true, Flags = LockFlags.NoQueue }));

        HeldLock low = await Take(cache, "f", LockMode.PW, new() { Range = Block(4), Grow = true });
        Assert.Equal((new LockRange(0, 49), 1), (low.Range, cache.Hits));
        await low.ConvertAsync(LockMode.EX);
        Assert.Equal(1, cache.Count);
    }

    [Fact]
    public async Task A_range_that_was_kept_ahead_is_first_used_without_a_message_and_repeats_no_token()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: false);
        await using LockCache cache = Cache(spaces.Own);
        HeldLock taken = await Take(spaces.Other, "f", LockMode.PW, new() { Range = Block(0) });
        await Assert.ThrowsAsync<ArgumentException>(() => cache.KeepAheadAsync("f", LockMode.CR, [Block(1)]));
        List<FencingToken> tokens = [taken.Token];
        for (int round = 0; round < 3; round++)
        {
            Assert.Equal(1, await cache.KeepAheadAsync("f", LockMode.PW, [Block(0), Block(1)]));
            Task<FencingToken> first = WriteAsync(cache, 1);
            Assert.True(first.IsCompleted);
            tokens.AddRange(await first, await WriteAsync(cache, 1));
        }

        tokens.Add(await WriteAsync(spaces.Other, 1));
        Assert.Equal(tokens.Distinct().Order(), tokens);
    }

    [Fact]
    public async Task A_user_holds_more_than_it_asked_for_only_with_growth()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: false);
        await using LockCache cache = Cache(spaces.Own);
        await WriteAsync(cache, 0);
        HeldLock first = await Take(cache, "f", LockMode.PW, new() { Range = Block(1) });
        HeldLock second = await Take(cache, "f", LockMode.PW, new() { Range = Block(2) });
        Assert.Equal((Block(1), Block(2), 0), (first.Range, second.Range, cache.Hits));

        await first.DisposeAsync();
        await second.DisposeAsync();
        await (await Take(cache, "f", LockMode.PW, new() { Range = Block(1) })).DisposeAsync();
        Assert.Equal(1, cache.Hits);
    }

    [Fact]
    public async Task A_range_that_has_grown_over_all_serves_no_plain_lock_since_that_may_use_the_value_block()
    {
        await using TwoSpaces spaces = await StartAsync(lockd: false);
        await using LockCache cache = Cache(spaces.Own);
        await WriteAsync(cache, 0);
        HeldLock plain = await Take(cache, "f", LockMode.PW);
        await plain.ConvertAsync(LockMode.EX, new() { Flags = LockFlags.ValBlk });
        Assert.Equal(32, plain.ValueBlock.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_sub_lock_of_a_cached_lock_reports_its_range(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = Cache(spaces.Own);
        await using HeldLock parent = await Take(cache, "f", LockMode.PR);
        HeldLock below = await parent.LockAsync("x", LockMode.EX, new() { Range = Block(1) });
        Assert.Equal((LockRange.Whole, Block(1)), (parent.Range, below.Range));
    }

    private static LockCache Cache(ILockSpace space) => new(space, new() { Time = new FakeTimeProvider() });

    private static LockRange Block(int index) => new((ulong)index * 10, ((ulong)index * 10) + 9);

    private static async Task<FencingToken> WriteAsync(ILockSpace space, int block)
    {
        await using HeldLock held = await Take(space, "f", LockMode.PW, new() { Range = Block(block), Grow = true });
        Assert.True(held.Range.Contains(Block(block)));
        return held.Token;
    }
}
