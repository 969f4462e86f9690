namespace Cluster.Locks.Mastering.Tests;

/// <summary>Members ask their masters about the locks that they hold. Member 1 is the master.</summary>
public sealed class HeldLockCheckTests
{
    private const int Batch = 4;

    private readonly LockSpaceDriver _space = new(MasteringPolicy.Directory);

    [Theory]
    [InlineData(1, 1000)]
    [InlineData(2, 1000)]
    [InlineData(2, 0)]
    public void Each_lock_has_its_turn_and_only_the_missing_one_is_lost_once(ulong holder, int locksAtHand)
    {
        Start(_space.Options with { LocksAtHand = locksAtHand });
        LockId[] held = [.. Enumerable.Range(0, 3 * Batch).Select(each => Lock(holder, $"r{each}"))];
        _space.Do(1, core => core.Parts.Table.DropTree(ResourceName.Create("r5")));
        _space.Forget();

        PassIntervals(20);

        LockCompletion told = Assert.Single(_space.Completions);
        Assert.Equal((held[5], LockStatus.Lost, LockMode.NL), (told.Id, told.Status, told.Mode));
        Assert.All(Checks(), check => Assert.InRange(check.Numbers.Count, 1, Batch));
        Assert.InRange(Checks().Count(), 0, 20);
        Assert.Equal(LockCallResult.Accepted, _space.Unlock(held[5]));
    }

    [Fact]
    public void A_conversion_of_a_missing_lock_does_not_wait_for_ever()
    {
        Start(_space.Options);
        LockId held = Lock(2, "r");
        _space.Do(1, core => core.Parts.Table.DropTree(ResourceName.Create("r")));
        _space.Forget();
        _space.Convert(held, LockMode.EX);

        PassIntervals(3);

        Assert.Equal(LockStatus.Lost, Assert.Single(_space.Completions).Status);
    }

    [Fact]
    public void A_lock_that_is_held_briefly_costs_no_message()
    {
        Start(_space.Options);
        for (int interval = 0; interval < 10; interval++)
        {
            LockId held = Lock(2, "r");
            PassIntervals(0.5);
            _space.Unlock(held);
        }

        Assert.Empty(Checks());
    }

    [Fact]
    public void A_master_of_an_earlier_release_is_not_asked()
    {
        Start(_space.Options with { Abilities = Abilities.All & ~Abilities.ExactRoutes });
        Lock(2, "r");

        PassIntervals(3);

        Assert.Empty(Checks());
    }

    [Fact]
    public void In_a_large_lock_space_a_check_keeps_no_idle_link_in_use()
    {
        _space.Options = _space.Options with { MaxMeshMembers = 1 };
        Array.ForEach<ulong>([1, 2, 3, 4, 5], member => _space.Add(member, (int)member));
        _space.Started();
        PassIntervals(2);
        (ulong master, ulong holder) = _space.Members.SelectMany(one => _space.Members.Select(other => (one, other)))
            .First(pair => pair.one != pair.other && !HasUsedLink(pair.one, pair.other));
        _space.Request(master, "r", LockMode.NL);
        _space.DeliverAll();
        LockId held = _space.Request(holder, "r", LockMode.EX);
        PassIntervals(0.5);
        Assert.True(_space.IsGranted(held));
        _space.Forget();

        PassIntervals(5);

        Assert.False(HasUsedLink(holder, master));
    }

    private bool HasUsedLink(ulong one, ulong other) =>
        _space.Sent.Exists(sent => (sent.From, sent.To) == (one, other) || (sent.From, sent.To) == (other, one));

    private void Start(LockSpaceOptions ofAll)
    {
        _space.Options = ofAll with { BatchSize = Batch };
        _space.Add(1, 0);
        _space.Add(2, 1);
        _space.Started();
    }

    private IEnumerable<LockMessageBody.CheckLocks> Checks() =>
        _space.Sent.Select(sent => sent.Body).OfType<LockMessageBody.CheckLocks>();

    private void PassIntervals(double count) =>
        _space.Run(count * _space.Options.CheckHeldLocksEvery, TimeSpan.FromMilliseconds(100), passes: null, hung: 0);

    private LockId Lock(ulong member, string name)
    {
        LockId first = _space.Request(1, name, LockMode.NL);
        _space.DeliverAll();
        LockId id = _space.Request(member, name, LockMode.PR);
        _space.DeliverAll();
        _space.Unlock(first);
        Assert.True(_space.IsGranted(id));
        return id;
    }
}
