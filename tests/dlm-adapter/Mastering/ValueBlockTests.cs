namespace Cluster.Locks.Mastering.Tests;

public sealed class ValueBlockTests
{
    private static readonly ValueContents First = Block(1);
    private static readonly ValueContents Second = Block(2);

    public static TheoryData<MasteringPolicy> Policies => [MasteringPolicy.Directory, MasteringPolicy.LowestSlot];

    [Theory]
    [MemberData(nameof(Policies))]
    public void What_a_writer_leaves_comes_with_the_next_grant(MasteringPolicy policy)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2, 3).Started();
        LockId keeper = Lock(space, 1, LockMode.NL);
        Assert.Equal((Block(0), true), Value(space, keeper));
        LockId writer = Lock(space, 2, LockMode.EX);
        space.Unlock(writer, LockFlags.ValBlk, First);
        space.DeliverAll();
        LockId reader = Lock(space, 3, LockMode.PR);
        Assert.Equal((First, true), Value(space, reader));
        Convert(space, reader, LockMode.EX);
        Convert(space, reader, LockMode.CR, Second);
        Assert.Equal((Second, true), Value(space, reader));
        Convert(space, keeper, LockMode.CR);
        Assert.Equal((Second, true), Value(space, keeper));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void Without_ValBlk_nothing_comes_and_nothing_is_written(MasteringPolicy policy)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2).Started();
        Lock(space, 1, LockMode.NL);
        LockId writer = space.Request(2, "r", LockMode.EX);
        space.DeliverAll();
        Assert.Equal((default, false), Value(space, writer));
        space.Unlock(writer, LockFlags.None, First);
        space.DeliverAll();
        Assert.Equal((Block(0), true), Value(space, Lock(space, 2, LockMode.PR)));
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void When_a_writer_dies_the_block_is_not_valid_until_the_next_write(MasteringPolicy policy)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2, 3).Started();
        LockId keeper = Lock(space, 1, LockMode.NL);
        Convert(space, keeper, LockMode.EX);
        Convert(space, keeper, LockMode.NL, First);
        Lock(space, 3, LockMode.PW);
        Die(space, 3);
        LockId next = Lock(space, 2, LockMode.EX);
        Assert.Equal((First, false), Value(space, next));
        space.Unlock(next, LockFlags.ValBlk, Second);
        space.DeliverAll();
        Assert.Equal((Second, true), Value(space, Lock(space, 2, LockMode.CR)));
    }

    [Theory]
    [InlineData(MasteringPolicy.Directory, LockMode.PR, true)]
    [InlineData(MasteringPolicy.Directory, LockMode.CR, false)]
    [InlineData(MasteringPolicy.LowestSlot, LockMode.PR, true)]
    [InlineData(MasteringPolicy.LowestSlot, LockMode.CR, false)]
    public void A_new_master_has_the_newest_copy_and_trusts_holders_above_CR(MasteringPolicy policy, LockMode held, bool isValid)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2, 3).Started();
        LockId atMaster = Lock(space, 1, LockMode.EX); // member 1 is the master
        LockId old = Lock(space, 2, LockMode.NL);
        Assert.Equal((Block(0), true), Value(space, old));
        Convert(space, atMaster, LockMode.NL, First);
        Lock(space, 3, held);
        Die(space, 1);
        Assert.Equal((First, isValid), Value(space, Lock(space, 2, LockMode.CR)));
    }

    [Fact]
    public void What_a_conversion_writes_survives_a_master_that_never_got_it()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2, 3).Started();
        LockId writer = Lock(space, 2, LockMode.EX);
        space.Convert(writer, LockMode.PR, LockFlags.ValBlk, First);
        space.LoseAll();
        Die(space, 1);
        Assert.Equal((First, true), Value(space, writer));
        Assert.Equal((First, true), Value(space, Lock(space, 3, LockMode.PR)));
    }

    [Fact]
    public void A_holder_can_say_that_the_block_is_not_valid()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2).Started();
        LockId keeper = Lock(space, 1, LockMode.NL);
        LockId writer = Lock(space, 2, LockMode.EX);
        space.Unlock(writer, LockFlags.IvValBlk);
        space.DeliverAll();
        Convert(space, keeper, LockMode.CR);
        Assert.Equal((Block(0), false), Value(space, keeper));
    }

    [Fact]
    public void A_block_of_another_size_is_refused_where_it_would_be_written()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1).Started();
        LockId held = Lock(space, 1, LockMode.EX);
        ValueContents small = ValueContents.Copy([1]);
        Assert.Equal(LockCallResult.InvalidArgument, space.Convert(held, LockMode.PR, LockFlags.ValBlk, small));
        Assert.Equal(LockCallResult.InvalidArgument, space.Unlock(held, LockFlags.ValBlk, small));
        Assert.Equal(LockCallResult.InvalidArgument, space.Unlock(held, LockFlags.NoQueue));
        Assert.Equal(LockCallResult.Accepted, space.Unlock(held, LockFlags.ValBlk | LockFlags.IvValBlk));
    }

    [Fact]
    public void What_is_not_to_be_written_does_not_travel()
    {
        // Longer than any message between members may have it: they would refuse all of it.
        ValueContents huge = ValueContents.Copy(new byte[LockTableOptions.MaxValueBlockSize + 8]);
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2).Started();
        LockId held = Lock(space, 2, LockMode.NL);
        Convert(space, held, LockMode.EX, huge);
        Assert.Equal(LockCallResult.Accepted, space.Convert(held, LockMode.PW, LockFlags.IvValBlk, huge));
        space.DeliverAll();
        Assert.Equal(LockCallResult.Accepted, space.Unlock(held, value: huge));
        space.DeliverAll();
        Assert.Equal(0, space[1].Counters.MasteredLocks);
    }

    [Fact]
    public void Who_joins_with_another_size_ends_its_stay_and_the_others_go_on_without_it()
    {
        var space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2);
        space.Started();
        LockId held = Lock(space, 1, LockMode.EX);
        space.StopAll(1);
        space.Options = space.Options with { ValueBlockSize = 64 };
        space.Add(3, 2);
        space.StartAll(2);
        space.DeliverAll();
        Assert.Equal(LockSpaceState.Ended, space[3].State);
        Assert.Contains("have 64 bytes, but those of this lock space have 32", space[3].EndReason, StringComparison.Ordinal);
        Assert.Equal(LockSpaceState.Recovering, space[1].State);
        Assert.Contains(
            "member 3 on n3 (which has to leave: its value blocks have 64 bytes, not 32)",
            space[1].WaitsFor(space.Now),
            StringComparison.Ordinal);
        space.Kill(3);
        space.StopAll(2, 3);
        space.StartAll(3);
        space.DeliverAll();
        space.Unlock(held, LockFlags.ValBlk, First);
        Assert.Equal(LockSpaceState.Granting, space[2].State);
    }

    private static ValueContents Block(byte first) => ValueContents.Copy([first, .. new byte[31]]);

    private static (ValueContents, bool) Value(LockSpaceDriver space, LockId id) =>
        (space[id.Owner.Value].ValueOf(id, out bool isValid), isValid);

    private static LockId Lock(LockSpaceDriver space, ulong member, LockMode mode)
    {
        LockId id = space.Request(member, "r", mode, LockFlags.ValBlk);
        space.DeliverAll();
        Assert.True(space.IsGranted(id));
        return id;
    }

    private static void Convert(LockSpaceDriver space, LockId id, LockMode mode, ValueContents value = default)
    {
        Assert.Equal(LockCallResult.Accepted, space.Convert(id, mode, LockFlags.ValBlk, value));
        space.DeliverAll();
        Assert.True(space.Completions[^1] is { Status: LockStatus.Granted } last && last.Id == id && last.Mode == mode);
    }

    private static void Die(LockSpaceDriver space, ulong member)
    {
        ulong generation = Enumerable.Range(1, 3).Select(m => (ulong)m).Where(m => m != member).Max(m => space[m].Generation.Value);
        space.Kill(member);
        space.StopAll(generation, member);
        space.StartAll(generation + 1);
        space.DeliverAll();
    }
}
