namespace Cluster.Locks.Mastering.Tests;

/// <summary>Operations that have waited for a recovery or a lease go in slices, and in their order.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class KeptOperationTests
{
    private const int Slice = 16;
    private const int Many = 20 * Slice;

    private readonly LockSpaceDriver _space = new(MasteringPolicy.Directory);
    private long _mostWork;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Kept_operations_go_in_slices_and_only_other_trees_overtake_them(bool isBrokenOff)
    {
        List<LockId> asked = KeepDuringRecovery(default);
        asked.Add(_space.Request(1, "r", LockMode.CW, LockFlags.NoQueue));
        Assert.True(_space.IsGranted(_space.Request(1, _space.NameFor(1), LockMode.EX)));
        Assert.DoesNotContain(asked, _space.IsGranted);
        if (isBrokenOff)
        {
            _space.StartAll(3);
        }

        AssertSlicedAndInOrder(asked);
    }

    [Fact]
    public void Deferred_operations_go_in_slices_and_no_newer_one_overtakes_them()
    {
        List<LockId> asked = DeferWithoutLease(default);
        asked.Add(_space.Request(1, "r", LockMode.PR));
        asked.Add(_space.Request(2, "r", LockMode.PR));

        AssertSlicedAndInOrder(asked);
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Operations_that_are_not_sliced_are_caught(bool isMaster)
    {
        _ = isMaster ? DeferWithoutLease(RecoveryMutations.Unsliced) : KeepDuringRecovery(RecoveryMutations.Unsliced);
        Assert.True(_mostWork >= Many);
    }

    private List<LockId> KeepDuringRecovery(RecoveryMutations mutant)
    {
        Begin(mutant);
        List<LockId> held = AskMany(1, LockMode.PR);
        _space.StartAll(2);
        held.ForEach(id => _space.Unlock(id));
        List<LockId> asked = AskMany(1, LockMode.CW);
        Measure();
        for (_space.DeliverAll(); _space[1].State != LockSpaceState.Granting; _space.DeliverAll())
        {
            Assert.Contains(_space.Members, member => _space[member].HasBacklog);
            _space.Tick(TimeSpan.Zero);
        }

        return asked;
    }

    private List<LockId> DeferWithoutLease(RecoveryMutations mutant)
    {
        Begin(mutant);
        _space.Request(2, "r", LockMode.NL);
        _space.DeliverAll();
        _space.Now += TimeSpan.FromHours(2);
        Renew(2);
        List<LockId> asked = AskMany(2, LockMode.PR);
        _space.DeliverAll();
        Measure();
        Renew(1);
        return asked;
    }

    // Member 1 masters "r". Without abilities, no operation goes on during a recovery.
    private void Begin(RecoveryMutations mutant)
    {
        _space.Options = _space.Options with { Abilities = Abilities.None, SliceSize = Slice, RecoveryMutations = mutant };
        _space.Add(1, 1);
        _space.Add(2, 2);
        _space.Started();
        LockId first = _space.Request(1, "r", LockMode.NL);
        _space.DeliverAll();
        Assert.True(_space[1].TryKeepAlone(first));
    }

    private void Renew(ulong member) => _space.Do(member, core => core.SetLease(_space.Now + TimeSpan.FromHours(1), _space.Now));

    private List<LockId> AskMany(ulong member, LockMode mode) =>
        [.. Enumerable.Range(0, Many).Select(_ => _space.Request(member, "r", mode))];

    // The grants and releases of one input, by the table's own counters.
    private void Measure()
    {
        LockSpaceCounters before = _space[1].Counters;
        _space.AfterInput = _ =>
        {
            LockSpaceCounters now = _space[1].Counters;
            long grants = now.Grants - before.Grants;
            long releases = before.MasteredLocks + grants - now.MasteredLocks;
            (_mostWork, before) = (Math.Max(_mostWork, grants + releases), now);
        };
    }

    private void AssertSlicedAndInOrder(List<LockId> asked)
    {
        _space.FinishWork();
        Assert.Equal(asked, asked.OrderBy(id => _space.Granted(id).Token.Value));
        Assert.Equal(Slice, _mostWork);
    }
}
