using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Locks.Tests;

namespace Cluster.Locks.Ranges.Tests;

[CpuBound]
public sealed class RangeTableTests
{
    private static readonly ResourceName File = ResourceName.Create("file");
    private readonly LockTable _table = new();

    [Fact]
    public void The_table_does_what_the_model_does() => Walk(1, 60, RangeMutations.None);

    [Tier(Tier.Full)]
    [Fact]
    public void The_table_does_what_the_model_does_on_further_seeds() => Walk(1000, 1500, RangeMutations.None);

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(RangeMutations.LastPositionIgnored)]
    [InlineData(RangeMutations.GrowsOverHolders)]
    [InlineData(RangeMutations.GrowsOverWaiters)]
    [InlineData(RangeMutations.MigrationShrinks)]
    [InlineData(RangeMutations.CancelGrantsNothing)]
    [InlineData(RangeMutations.WaitersOvertaken)]
    [InlineData(RangeMutations.OneHolderNotified)]
    public void The_model_exposes_a_deliberate_fault(RangeMutations mutation) =>
        Assert.Throws<Violation>(() => Walk(1, 60, mutation));

    [Fact]
    public void Plain_locks_with_any_flags_behave_the_same_beside_a_range_lock()
    {
        LockFlags[] flags = Enum.GetValues<LockFlags>();
        for (int seed = 1; seed <= 40; seed++)
        {
            Random random = new(seed);
            LockTable[] tables = [new(), new()];
            tables[0].Request(File, TableDriver.Id(99), LockMode.NL, LockFlags.None, 1);
            tables[1].Request(File, TableDriver.Id(99), LockMode.NL, LockFlags.None, 1, range: new(LockRange.Whole));
            Array.ForEach(tables, table => table.Completions.Clear());
            for (uint step = 1; step <= 400; step++)
            {
                LockId id = TableDriver.Id((ulong)random.Next(1, 8));
                LockMode mode = (LockMode)random.Next(LockCompatibility.ModeCount);
                LockFlags chosen = flags[random.Next(flags.Length)]
                    | (random.Next(2) == 0 ? 0 : flags[random.Next(flags.Length)]);
                int kind = random.Next(8);
                LockCallResult[] results = Array.ConvertAll(tables, table => !table.TryGetLock(id, out TableLockView known)
                    ? table.Request(File, id, mode, chosen, step)
                    : kind < 2 ? table.Unlock(id, LockFlags.ForceUnlock)
                    : kind < 3 ? table.Cancel(id, known.Operation)
                    : table.Convert(id, mode, chosen, step, new byte[32]));

                Assert.Equal(results[0], results[1]);
                Assert.True(tables[0].Completions.SequenceEqual(tables[1].Completions), $"seed {seed}, step {step}");
                Assert.True(tables[0].Notices.ToHashSet().SetEquals(tables[1].Notices), $"seed {seed}, step {step}");
                Array.ForEach(tables, table => table.Completions.Clear());
                Array.ForEach(tables, table => table.Notices.Clear());
            }
        }
    }

    [Fact]
    public void A_request_waits_for_a_holder_that_it_reaches_only_through_the_queue()
    {
        LockId holder = Request(1, 0, 1), first = Request(2, 1, 2), second = Request(3, 2, 3), last = Request(4, 3, 4);
        Request(5, 9, 9);
        List<LockId> direct = [];
        _table.CopyBlockers(last, direct);

        Assert.Equal([second], direct);
        Assert.Equal([new LockBlocker(holder, 1, LockMode.EX, first, 1)], _table.BlockersOf(last, 1));
    }

    [Fact]
    public void Among_many_ranges_an_operator_sees_the_waiter_and_what_is_in_its_way()
    {
        for (ulong number = 1; number <= 50_000; number++)
        {
            Request(number, 2 * number, 2 * number);
        }

        LockId waiter = Request(50_001, 80_000, 80_001);
        List<ResourceView> views = [];
        _table.LookAt(File, 1, views);

        Assert.Equal([new BlockingNotice(TableDriver.Id(40_000), LockMode.EX)], _table.Notices);
        Assert.Equal((TableDriver.Id(40_000), waiter), (views[0].Locks[0].Id, views[0].Locks[^1].Id));
        Assert.Equal((LockTable.MostLocksViewed, 50_001), (views[0].Locks.Count, views[0].Locks.Count + views[0].More));
    }

    [Theory]
    [InlineData(5, 4, LockFlags.None)]
    [InlineData(0, 4, LockFlags.ValBlk)]
    [InlineData(0, 4, LockFlags.Persistent)]
    [InlineData(0, 4, LockFlags.AltPr)]
    public void An_empty_range_and_flags_that_do_not_fit_are_refused(ulong first, ulong last, LockFlags flags)
    {
        RangeTerms range = new(new LockRange(first, last));
        Assert.Equal(
            LockCallResult.InvalidArgument, _table.Request(File, TableDriver.Id(1), LockMode.EX, flags, 1, range: range));
        Assert.Equal(0, _table.ResourceCount);
    }

    private static void Walk(int firstSeed, int seeds, RangeMutations mutations)
    {
        for (int seed = firstSeed; seed < firstSeed + seeds; seed++)
        {
            new RangeWalk(seed, mutations).Run(300);
        }
    }

    private LockId Request(ulong number, ulong first, ulong last)
    {
        RangeTerms range = new(new LockRange(first, last));
        _table.Request(File, TableDriver.Id(number), LockMode.EX, LockFlags.None, 1, range: range);
        return TableDriver.Id(number);
    }
}
