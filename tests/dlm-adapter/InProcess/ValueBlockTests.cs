using Cluster.Locks.Contract;

namespace Cluster.Locks.InProcess.Tests;

public sealed class ValueBlockTests
{
    private static readonly LockRequestOptions WithValue = new() { Flags = LockFlags.ValBlk };

    [Fact]
    public async Task What_a_writer_sets_comes_with_the_next_grant()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        HeldLock keeper = await cluster[0].Lock("r", LockMode.NL, WithValue);
        Assert.Equal((32, true), (keeper.ValueBlock.Length, keeper.IsValueValid));
        HeldLock writer = await cluster[1].Lock("r", LockMode.EX, WithValue);
        writer.SetValueBlock(Block(1));
        Assert.Equal(Block(1), writer.ValueBlock.ToArray());
        await writer.UnlockAsync();
        HeldLock next = await cluster[2].Lock("r", LockMode.PW, WithValue);
        Assert.Equal((1, true), (next.ValueBlock.Span[0], next.IsValueValid));

        // What is set on the way up is kept until others may see it.
        next.SetValueBlock(Block(2));
        await next.ConvertAsync(LockMode.EX);
        Assert.Equal(2, next.ValueBlock.Span[0]);
        await next.ConvertAsync(LockMode.CR, WithValue);
        await keeper.ConvertAsync(LockMode.CR, WithValue);
        Assert.Equal((2, true), (keeper.ValueBlock.Span[0], keeper.IsValueValid));
    }

    [Fact]
    public async Task Who_sets_nothing_leaves_the_block_as_it_was()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock keeper = await cluster[0].Lock("r", LockMode.NL);
        HeldLock held = await cluster[0].Lock("r", LockMode.EX, WithValue);
        held.SetValueBlock(Block(1));
        held.InvalidateValueBlock();
        await held.ConvertAsync(LockMode.PW);
        Assert.False(held.IsValueValid);
        await held.ConvertAsync(LockMode.EX, WithValue);
        Assert.False(held.IsValueValid);
        await held.ConvertAsync(LockMode.NL, WithValue);
        await held.ConvertAsync(LockMode.EX, WithValue);
        Assert.False(held.IsValueValid);
        held.SetValueBlock(Block(3));
        await held.UnlockAsync();
        HeldLock blind = await cluster[0].Lock("r", LockMode.EX);
        await blind.ConvertAsync(LockMode.NL, WithValue);
        await blind.UnlockAsync();
        await keeper.ConvertAsync(LockMode.PR, WithValue);
        Assert.Equal((3, true), (keeper.ValueBlock.Span[0], keeper.IsValueValid));
    }

    [Fact]
    public async Task When_a_writer_dies_the_others_are_told_that_the_block_is_not_valid()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        HeldLock keeper = await cluster[0].Lock("r", LockMode.NL, WithValue);
        TestMember victim = cluster[2];
        (await victim.Lock("r", LockMode.EX, WithValue)).SetValueBlock(Block(1));
        await cluster.KillAsync(victim);
        cluster.Cluster.ProveStopped(victim.Node);
        await cluster.UntilReadyAsync();
        await Eventually.Ends(keeper.ConvertAsync(LockMode.EX, WithValue).AsTask(), "the next holder");
        Assert.Equal((0, false), (keeper.ValueBlock.Span[0], keeper.IsValueValid));
        keeper.SetValueBlock(Block(2));
        Assert.True(keeper.IsValueValid);
        await victim.DisposeAsync();
    }

    [Fact]
    public async Task Wrong_use_is_refused_with_the_reason()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock held = await cluster[0].Lock("r", LockMode.PR, WithValue);
        Assert.Contains("is held in PR", Refused(held, 32), StringComparison.Ordinal);
        await held.ConvertAsync(LockMode.EX);
        Assert.Contains("without ValBlk", Refused(held, 32), StringComparison.Ordinal);
        await held.UnlockAsync();
        Assert.Throws<LockReleasedException>(() => held.SetValueBlock(Block(1)));

        held = await cluster[0].Lock("r", LockMode.PW, WithValue);
        Assert.Contains("have 32 bytes in lock space 's'", Refused(held, 31), StringComparison.Ordinal);
        held.SetValueBlock(Block(1));
        LockRequestOptions giveUp = new() { Flags = LockFlags.ConvDeadlk };
        await Assert.ThrowsAsync<ValueBlockException>(() => held.ConvertAsync(LockMode.EX, giveUp).AsTask());
        Assert.Equal(LockMode.PW, held.Mode);
        await held.ConvertAsync(LockMode.EX);
    }

    [Fact]
    public async Task A_member_with_another_size_is_told_and_the_space_goes_on_without_it()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        TestMember strange = await TestMember.JoinAsync(cluster.Cluster, "strange", valueBlockSize: 64);
        await Eventually.Holds(() => strange.Space.LostReason is not null, "the strange member to end");
        Assert.Contains("its value blocks have 64 bytes, but those of this lock space have 32", strange.Space.LostReason, StringComparison.Ordinal);
        await cluster.UntilReadyAsync();
        await (await Eventually.Ends(cluster[1].Lock("r", LockMode.EX), "a lock")).UnlockAsync();
        await strange.DisposeAsync();
    }

    private static string Refused(HeldLock held, int bytes) =>
        Assert.Throws<ValueBlockException>(() => held.SetValueBlock(new byte[bytes])).Message;

    private static byte[] Block(byte first) => [first, .. new byte[31]];
}
