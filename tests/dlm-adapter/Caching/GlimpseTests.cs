using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using static Cluster.Locks.UserSpace.Tests.TwoSpaces;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class GlimpseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_glimpse_reads_what_a_writer_has_set_and_leaves_it_the_lock(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        LockGlimpse unused = await GlimpseAsync(spaces.Other);
        Assert.Equal((0, true, 0), (unused.Value.Span[0], unused.IsCurrent, unused.Writers.Count));

        await Take(spaces.Other, "r", LockMode.NL);
        HeldLock writer = await Take(spaces.Own, "r", LockMode.EX, new() { Flags = LockFlags.ValBlk });
        writer.SetValueBlock([7, .. new byte[31]]);
        foreach (ILockSpace asker in (ILockSpace[])[spaces.Other, spaces.Own])
        {
            LockGlimpse seen = await GlimpseAsync(asker);
            Assert.Equal((7, true), (seen.Value.Span[0], seen.IsCurrent));
            Assert.Equal((spaces.OwnNode.Name, writer.Token), (Assert.Single(seen.Writers).Node, seen.Writers[0].Token));
        }

        LockSpaceCounters counters = (await spaces.Own.GetStatusAsync()).Counters;
        Assert.Equal((true, 0, 1), (writer.IsValid, counters.Notices, counters.Held));
        writer.InvalidateValueBlock();
        Assert.False((await GlimpseAsync(spaces.Other)).IsCurrent);
        writer.SetValueBlock([8, .. new byte[31]]);
        await writer.DisposeAsync();
        LockGlimpse stored = await GlimpseAsync(spaces.Other);
        Assert.Equal((8, true), (stored.Value.Span[0], stored.IsCurrent));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_callback_answers_for_a_cached_lock_and_its_failure_is_reported(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await using LockCache cache = new(spaces.Own, new() { MaxIdle = TimeSpan.FromHours(1) });
        byte[] size = [1, 2];
        await (await Take(cache, "r", LockMode.PW, new() { OnGlimpse = _ => size })).DisposeAsync();
        Assert.Equal(size, (await GlimpseAsync(spaces.Other)).Value.ToArray());
        size = new byte[33];
        LockGlimpse failed = await GlimpseAsync(spaces.Other);
        Assert.Equal((GlimpseOutcome.Failed, false, 1), (Assert.Single(failed.Writers).Outcome, failed.IsCurrent, cache.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_glimpse_has_the_range_and_value_of_each_writer(bool lockd)
    {
        await using TwoSpaces spaces = await StartAsync(lockd);
        await Take(spaces.Own, "r", LockMode.PW, new() { Range = new(0, 9), OnGlimpse = _ => new byte[] { 1 } });
        await Take(spaces.Own, "r", LockMode.PR, new() { Range = new(10, 19) });
        await Take(spaces.Other, "r", LockMode.EX, new() { Range = new(30, 30), Grow = true, OnGlimpse = _ => new byte[] { 2 } });
        foreach (ILockSpace asker in (ILockSpace[])[spaces.Other, spaces.Own])
        {
            LockGlimpse seen = await GlimpseAsync(asker);
            Assert.True(seen.IsCurrent);
            Assert.Equal(
                [(new LockRange(20, ulong.MaxValue), 2), (new LockRange(0, 9), 1)],
                seen.Writers.Select(writer => (writer.Range, (int)writer.Value.Span[0])));
        }
    }

    [Theory]
    [InlineData(false, GlimpseOutcome.TooOld)]
    [InlineData(true, GlimpseOutcome.Silent)]
    public async Task A_client_that_gives_no_answer_is_named_with_the_reason(bool promises, GlimpseOutcome outcome)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await using RawClient raw = new(cluster[0].Socket);
        raw.Send(new ClientMessage { Hello = new Hello { Version = 1, Space = "s", AnswersGlimpses = promises } });
        Assert.True((await raw.ReceiveAsync()).Welcome.TakesInquiries);
        await raw.TakeAsync(1, "r", Mode.Ex);
        LockGlimpse seen = await (await cluster[0].ConnectAsync()).GlimpseAsync("r", TimeSpan.FromSeconds(4));
        Assert.Equal((outcome, "n1", false), (Assert.Single(seen.Writers).Outcome, seen.Writers[0].Node, seen.IsCurrent));
        raw.Send(new ClientMessage { Goodbye = new Goodbye() });
    }

    [Fact]
    public async Task A_glimpse_whose_master_is_down_says_what_the_lock_space_waits_for()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await Take(await cluster[0].ConnectAsync(), "r", LockMode.EX);
        ILockSpace asker = await cluster[1].ConnectAsync();
        cluster[1].Wire.Cut();
        cluster[0].Wire.Cut();
        await using TestNode lost = await cluster.LoseAsync(cluster[0]);
        var late = await Assert.ThrowsAsync<LockTimeoutException>(
            () => asker.GlimpseAsync("r", TimeSpan.FromMilliseconds(50)).AsTask());
        Assert.Contains("the lock space waits for", late.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await asker.GetStatusAsync()).Counters.Waiting);
    }

    [Fact]
    public async Task Bad_glimpses_and_answers_are_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        ILockSpace client = await cluster[0].ConnectAsync();
        await Assert.ThrowsAsync<ArgumentException>(() => client.GlimpseAsync("r", TimeSpan.Zero).AsTask());
        await using RawClient raw = await RawClient.GreetedAsync(cluster[0].Socket);
        foreach (TakeGlimpse bad in (TakeGlimpse[])[new() { Resource = "" }, new() { Resource = "r", TimeoutMs = uint.MaxValue }])
        {
            raw.Send(new ClientMessage { TakeGlimpse = bad });
            Assert.Equal(GlimpseFailure.Invalid, (await raw.ReceiveAsync()).Glimpsed.Failure);
        }

        raw.Send(new ClientMessage { PresentValue = new PresentValue { Reply = WriterReply.Silent } });
        Assert.Contains("a glimpse was answered with", (await raw.ReceiveAsync()).Ended.Reason, StringComparison.Ordinal);
    }

    private static Task<LockGlimpse> GlimpseAsync(ILockSpace space) => space.GlimpseAsync("r", TimeSpan.FromSeconds(30)).AsTask();
}
