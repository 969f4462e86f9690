namespace Cluster.Locks.Mastering.Tests;

/// <summary>Trees go to who uses them.</summary>
public sealed class MovingTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_tree_goes_to_the_member_that_uses_it_most_and_its_locks_with_it()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        LockId reader = Lock(space, 1, "r", LockMode.CR);
        LockId parent = Lock(space, 3, "r", LockMode.CR);
        LockId below = Lock(space, 3, "x", LockMode.EX, parent);
        Assert.Equal(0, space[2].Counters.MasteredResources);
        UseUntilItMoves(space, 2);

        Assert.Equal((1, 0), (space[1].Counters.TreesGiven, space[1].Counters.MasteredLocks));
        Assert.Equal((1, 3), (space[2].Counters.TreesTaken, space[2].Counters.MasteredLocks));
        space.Forget();
        LockId own = space.Request(2, "r", LockMode.CR);
        Assert.True(space.IsGranted(own));
        Assert.Empty(space.Sent);
        LockId waits = space.Request(2, "x", LockMode.EX, parent: own);
        Assert.False(space.IsGranted(waits));
        space.Unlock(below);
        space.DeliverAll();
        Assert.True(space.IsGranted(waits));
        Assert.Equal(LockCallResult.Accepted, space.Unlock(reader));
    }

    [Fact]
    public void Who_waits_goes_on_waiting_at_the_new_master_and_gets_a_greater_token()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        LockId holder = Lock(space, 1, "r", LockMode.PR);
        LockId waits = space.Request(3, "r", LockMode.EX);
        space.DeliverAll();
        LockId converts = Lock(space, 2, "s", LockMode.NL); // the token counter of 1 is ahead of that of 2
        UseUntilItMoves(space, 2, LockMode.NL);
        Assert.False(space.IsGranted(waits));

        FencingToken seen = space[1].LocksOn(ResourceName.Create("r")).Select(held => held.View.Token).DefaultIfEmpty().Max();
        space.Unlock(holder);
        space.DeliverAll();
        Assert.True(space.Granted(waits).Token > seen);
        Assert.Equal(LockCallResult.Accepted, space.Unlock(converts));
    }

    [Fact]
    public void What_is_asked_during_a_move_is_answered_after_it_once()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        LockId own = Lock(space, 1, "r", LockMode.NL);
        LockId third = Lock(space, 3, "r", LockMode.NL);
        UseUntilItBegins(space, 2);
        space.DeliverAll((from, to) => from == 1 && to == 3); // 3 has paused, 2 has not
        space.Convert(own, LockMode.CR);
        space.Convert(third, LockMode.CR);
        LockId fresh = space.Request(3, "r", LockMode.CR);
        LockId unwanted = space.Request(3, "r", LockMode.CR);
        space.Unlock(unwanted, LockFlags.ForceUnlock);
        space.DeliverAll();

        Assert.Equal(1, space[2].Counters.TreesTaken);
        Assert.True(space.IsGranted(fresh));
        Assert.Single(space.Completions, c => c.Id == own && c.Operation == 2 && c.Status == LockStatus.Granted);
        Assert.Single(space.Completions, c => c.Id == third && c.Operation == 2 && c.Status == LockStatus.Granted);
        Assert.DoesNotContain(space.Completions, c => c.Id == unwanted);
        Assert.Equal(3, space[2].Counters.MasteredLocks);
    }

    [Fact]
    public void A_member_that_does_not_answer_holds_nobody_up_for_long()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        LockId own = Lock(space, 1, "r", LockMode.NL);
        Lock(space, 3, "r", LockMode.NL);
        UseUntilItBegins(space, 2);
        space.DeliverAll((_, to) => to != 3);
        space.Convert(own, LockMode.CR);
        Assert.DoesNotContain(space.Completions, c => c.Id == own && c.Operation == 2);

        space.Tick(space.Options.Moving.Patience);
        Assert.Contains(space.Completions, c => c.Id == own && c.Operation == 2 && c.Status == LockStatus.Granted);
        space.DeliverAll();
        Assert.Equal(0, space[1].Counters.TreesMoving);
        Assert.Equal(1, space[1].Counters.MasteredResources);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 20)]
    public void A_tree_in_use_stays_while_its_directory_member_has_no_lease(bool isReached, int maxAttempts)
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        string r = space.NameFor(3);
        Lock(space, 1, r, LockMode.NL);
        Lock(space, 2, r, LockMode.NL);
        space.Now += TimeSpan.FromHours(1);
        Array.ForEach<ulong>([1, 2], Renew);
        long attempts = 0;

        for (int period = 0; period < 20; period++)
        {
            LockId[] asked = [.. Enumerable.Range(0, 20).Select(_ => space.Request(2, r, LockMode.CR))];
            Deliver();
            Assert.All(asked, id => Assert.True(space.IsGranted(id)));
            Array.ForEach(asked, id => space.Unlock(id));
            space.Tick(Period);
            Deliver();
            attempts += space[1].Counters.TreesMoving;
            space.Tick(space.Options.Moving.Patience);
        }

        Assert.InRange(attempts, 0, maxAttempts);
        Renew(3);
        UseUntilItBegins(space, 2, resource: r);
        space.DeliverAll();
        Assert.Equal(1, space[2].Counters.TreesTaken);

        void Renew(ulong member) => space.Do(member, core => core.SetLease(space.Now + TimeSpan.FromHours(1), space.Now));

        void Deliver() => space.DeliverAll((from, to) => isReached || (from != 3 && to != 3));
    }

    [Fact]
    public void Between_two_equal_users_and_with_moves_switched_off_a_tree_stays()
    {
        foreach (MovingOptions moving in (MovingOptions[])[new MovingOptions(), MovingOptions.Off])
        {
            LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory) { Options = new() { Self = new(1), Moving = moving } };
            space.Add(1, 0);
            space.Add(2, 1);
            space.Started();
            LockId kept = Lock(space, 1, "r", LockMode.NL);
            for (int period = 0; period < 10; period++)
            {
                Use(space, 2, 20);
                Use(space, 1, moving.MostAtOnce > 0 ? 20 : 0);
                space.Tick(Period);
                space.DeliverAll();
            }

            Assert.Equal(0, space[1].Counters.TreesGiven);
            Assert.Equal(LockCallResult.Accepted, space.Unlock(kept));
        }
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(1, false, true)]
    [InlineData(2, false, false)]
    [InlineData(3, false, false)]
    [InlineData(3, true, true)]
    public void Beside_a_released_member_only_that_one_gives_trees_away(ulong released, bool isMutant, bool moves)
    {
        var space = new LockSpaceDriver(MasteringPolicy.Directory);
        LockSpaceOptions today =
            space.Options with { MoveMutations = isMutant ? MoveMutations.MoveBesideReleased : MoveMutations.None };
        LockSpaceOptions former =
            today with { Abilities = Abilities.All & ~Abilities.ExactRoutes, MoveMutations = MoveMutations.MoveBesideReleased };
        foreach (ulong member in (ulong[])[1, 2, 3])
        {
            space.Options = member == released ? former : today;
            space.Add(member, (int)member);
        }

        space.Started();
        Lock(space, 1, "r", LockMode.NL);
        for (int period = 0; period < 6; period++)
        {
            Use(space, 2, 50);
            space.Tick(Period);
            space.DeliverAll();
        }

        Assert.Equal(moves ? 1 : 0, space[2].Counters.TreesTaken);
    }

    [Theory]
    [InlineData(1, 0, 100, false)] // who weighs nothing wants nothing
    [InlineData(5, 1, 100, false)]
    [InlineData(1, 5, 15, true)] // though the master uses it more
    public void Weights_count_for_more_than_use(int weightOfMaster, int weightOfOther, int uses, bool moves)
    {
        var space = new LockSpaceDriver(MasteringPolicy.Directory);
        space.Options = space.Options with { Weight = weightOfMaster };
        space.Add(1, 0);
        space.Options = space.Options with { Weight = weightOfOther };
        space.Add(2, 1);
        space.Started();
        Lock(space, 1, "r", LockMode.NL);
        for (int period = 0; period < 6; period++)
        {
            Use(space, 2, uses);
            Use(space, 1, 50);
            space.Tick(Period);
            space.DeliverAll();
        }

        Assert.Equal(moves ? 1 : 0, space[1].Counters.TreesGiven);
    }

    [Fact]
    public void A_tree_that_one_lock_keeps_does_not_move()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2).Started();
        LockId kept = Lock(space, 1, "r", LockMode.NL);
        space.Do(1, core => Assert.True(core.TryKeepAlone(kept)));
        for (int period = 0; period < 6; period++)
        {
            Use(space, 2, 50);
            space.Tick(Period);
            space.DeliverAll();
        }

        Assert.Equal(0, space[1].Counters.TreesGiven);
        space.Unlock(kept);
        UseUntilItMoves(space, 2);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(LockSpaceMutations.None, true)]
    [InlineData(LockSpaceMutations.ForgetMoves, false)]
    public void A_recovery_in_the_midst_of_a_move_loses_no_lock_wherever_it_comes(LockSpaceMutations mutations, bool isKept)
    {
        List<string> wrong = [];
        int steps = 0;
        for (bool isOver = false; !isOver; steps++)
        {
            var space = new LockSpaceDriver(MasteringPolicy.Directory);
            space.Options = space.Options with { Mutations = mutations };
            for (int member = 1; member <= 3; member++)
            {
                space.Add((ulong)member, member);
            }

            space.Started();
            string r = space.NameFor(3); // neither the old master nor the new one
            LockId own = Lock(space, 1, r, LockMode.CR);
            LockId held = Lock(space, 3, r, LockMode.PW);
            LockId waits = space.Request(1, r, LockMode.EX);
            UseUntilItBegins(space, 2, LockMode.NL, r);
            for (int step = 0; step < steps && !isOver; step++)
            {
                isOver = !space.DeliverOne();
            }

            try
            {
                space.StopAll(1);
                space.StartAll(2);
                space.DeliverAll();
                LockId late = space.Request(2, r, LockMode.EX);
                space.DeliverAll();
                int masters = Enumerable.Range(1, 3).Count(member => space[(ulong)member].Counters.MasteredLocks > 0);
                bool tooSoon = space.IsGranted(waits) || space.IsGranted(late);
                space.Unlock(own);
                space.Unlock(held);
                space.Tick(TimeSpan.FromSeconds(1));
                space.DeliverAll();
                bool first = space.IsGranted(waits) != space.IsGranted(late);
                space.Unlock(space.IsGranted(waits) ? waits : late);
                space.DeliverAll();
                if (masters != 1 || tooSoon || !first || !space.IsGranted(waits) || !space.IsGranted(late))
                {
                    wrong.Add($"after {steps} messages: {masters} masters, too soon {tooSoon}, one first {first}");
                }
            }
            catch (InvalidOperationException broken)
            {
                wrong.Add($"after {steps} messages: {broken.Message}");
            }
        }

        Assert.True(steps > 10, $"the move took only {steps} messages");
        Assert.True(isKept == (wrong.Count == 0), string.Join('\n', wrong.Prepend($"{wrong.Count} of {steps} were wrong")));
    }

    private static void UseUntilItBegins(LockSpaceDriver space, ulong member, LockMode mode = LockMode.CR, string resource = "r")
    {
        for (int period = 0; period < 10 && space[1].Counters.TreesMoving == 0; period++)
        {
            Use(space, member, 20, mode, resource);
            space.Tick(Period);
        }

        Assert.Equal(1, space[1].Counters.TreesMoving);
    }

    private static void UseUntilItMoves(LockSpaceDriver space, ulong member, LockMode mode = LockMode.CR)
    {
        UseUntilItBegins(space, member, mode);
        space.DeliverAll();
        Assert.Equal(0, space[1].Counters.TreesMoving);
    }

    private static void Use(LockSpaceDriver space, ulong member, int times, LockMode mode = LockMode.CR, string resource = "r")
    {
        for (int i = 0; i < times; i++)
        {
            space.Unlock(Lock(space, member, resource, mode));
        }
    }

    private static LockId Lock(LockSpaceDriver space, ulong member, string resource, LockMode mode, LockId parent = default)
    {
        LockId id = space.Request(member, resource, mode, mode == LockMode.NL ? LockFlags.Expedite : LockFlags.None, parent);
        space.DeliverAll();
        Assert.True(space.IsGranted(id));
        return id;
    }
}
