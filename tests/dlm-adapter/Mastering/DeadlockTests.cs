namespace Cluster.Locks.Mastering.Tests;

public sealed class DeadlockTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private LockSpaceDriver _space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();

    [Fact]
    public void Nobody_searches_before_the_interval_is_over_and_then_the_cycle_is_found_and_told()
    {
        (LockId first, LockId second) = Entangle();
        _space.Forget();
        _space.Tick(Interval * 0.9);
        _space.DeliverAll();
        Assert.Empty(_space.Sent);
        Assert.Equal(0, _space[1].Counters.DeadlockSearches);

        BrokenDeadlock? told = null;
        _space.Tick(Interval * 0.2);
        for (int i = 0; i < 20 && told is null; i++)
        {
            _space.DeliverAll();
            told = _space.Deadlocks.SingleOrDefault();
        }

        LockCompletion refused = Assert.Single(_space.Completions);
        Assert.Equal((second, LockStatus.Deadlock), (refused.Id, refused.Status)); // the younger one
        Assert.Equal(second, told!.Id);
        Assert.Equal([first, second], told.Cycle.Select(edge => edge.Waiter));
        Assert.Equal(["b", "a"], told.Cycle.Select(edge => edge.Resource.Text));
        Assert.Equal(["t1", "t2"], told.Cycle.Select(edge => edge.Owner));
        Assert.Equal(1, _space[1].Counters.Deadlocks + _space[2].Counters.Deadlocks + _space[3].Counters.Deadlocks);
    }

    [Fact]
    public void What_ends_before_the_cycle_is_looked_at_again_costs_nobody_his_wait()
    {
        (LockId first, LockId second) = Entangle(firstPriority: -1);
        _space.Tick(Interval * 1.1);
        DeliverUntil(body => body is LockMessageBody.Probe { Edges: [{ } from, { } to] } && from.Waiter == first && to.Waiter == second);
        _space.Cancel(second); // the probe has passed it, and is about to close the cycle
        _space.DeliverAll();
        Assert.True(_space.Sent.Exists(sent => sent.Body is LockMessageBody.Confirm));
        Assert.DoesNotContain(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
        Assert.Equal(LockCallResult.Accepted, _space.Cancel(first)); // it still waits
    }

    [Theory]
    [InlineData(LockSpaceMutations.None)]
    [InlineData(LockSpaceMutations.BreakUnconfirmed)]
    public void A_cycle_that_was_never_there_as_a_whole_is_taken_for_one_only_without_a_second_look(LockSpaceMutations mutation)
    {
        _space = new LockSpaceDriver(MasteringPolicy.Directory);
        _space.Options = _space.Options with { Mutations = mutation };
        for (int member = 1; member <= 3; member++)
        {
            _space.Add((ulong)member, slot: member);
        }

        _space.Started();
        (string a, string b, string c) = (_space.NameFor(1), _space.NameFor(2), _space.NameFor(3));
        Ask(1, a, LockMode.EX, "t1");
        Ask(2, b, LockMode.EX, "t2");
        Ask(3, c, LockMode.EX, "t3");
        LockId victim = Ask(1, b, LockMode.EX, "t1", priority: -1);
        LockId canceled = Ask(2, c, LockMode.EX, "t2");

        // The probe has seen that t1 waits for t2 and t2 for t3, and is on its way to t3. t2 gives up, and only then t3 waits for t1.
        _space.Tick(Interval * 1.1);
        _space.DeliverAll((from, to) => (from, to) != (2, 3));
        _space.Cancel(canceled);
        _space.Do(3, core => core.Request(ResourceName.Create(a), LockMode.EX, LockFlags.None, _space.Now, new WaitTerms("t3")));
        _space.DeliverAll((from, to) => (from, to) != (2, 3));
        _space.DeliverAll();
        Assert.Equal(
            mutation == LockSpaceMutations.BreakUnconfirmed,
            _space.Completions.Exists(completion => completion.Id == victim && completion.Status == LockStatus.Deadlock));
    }

    [Fact]
    public void A_search_that_takes_longer_than_the_interval_counts_all_the_same()
    {
        Entangle();
        _space.Tick(Interval * 1.1);
        _space.DeliverAll((from, to) => (from, to) != (2, 1));
        _space.Tick(Interval * 1.1);
        DeliverUntil(body => body is LockMessageBody.Confirm);
        Assert.DoesNotContain(_space.Sent, sent => sent.Body is LockMessageBody.Probe { Search: 2, Edges.Count: 2 });
    }

    [Fact]
    public void A_search_ends_with_its_generation_and_the_next_one_finds_the_deadlock()
    {
        Entangle();
        _space.Tick(Interval * 1.1);
        DeliverUntil(body => body is LockMessageBody.Confirm);
        _space.StopAll(1);
        _space.StartAll(2);
        _space.DeliverAll();
        Assert.DoesNotContain(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
        _space.Tick(Interval * 1.1);
        _space.DeliverAll();
        Assert.Single(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
    }

    [Fact]
    public void Who_is_refused_is_told_why_though_a_recovery_has_begun()
    {
        (_, LockId second) = Entangle();
        _space.Forget();
        _space.Tick(Interval * 1.1);
        DeliverUntil(body => body is LockMessageBody.Completed { Status: LockStatus.Deadlock });
        Assert.Empty(_space.Completions);
        _space.StopAll(1);
        _space.StartAll(2);
        _space.DeliverAll();
        Assert.Single(_space.Completions, completion => completion.Id == second && completion.Status == LockStatus.Deadlock);
        Assert.Equal(second, Assert.Single(_space.Deadlocks).Id);
    }

    [Fact]
    public void A_conversion_that_was_given_up_before_its_master_heard_of_it_hides_no_deadlock()
    {
        LockId held = Ask(1, "a", LockMode.EX, "t1");
        Ask(2, "b", LockMode.EX, "t2");
        Ask(2, "a", LockMode.NL, "t3"); // A lock that is alone would be converted during the recovery.
        _space.StopAll(1);
        _space.StartAll(2);
        Assert.Equal(LockCallResult.Accepted, _space.Convert(held, LockMode.PR));
        Assert.Equal(LockCallResult.Accepted, _space.Cancel(held));
        _space.DeliverAll();
        Ask(1, "b", LockMode.EX, "t1");
        Ask(2, "a", LockMode.EX, "t2");
        _space.Tick(Interval * 1.1);
        _space.DeliverAll();
        Assert.Single(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
    }

    [Fact]
    public void Locks_that_stand_for_themselves_are_in_no_deadlock_over_two_resources()
    {
        Entangle(owners: false);
        for (int i = 0; i < 5; i++)
        {
            _space.Tick(Interval);
            _space.DeliverAll();
        }

        Assert.DoesNotContain(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
        Assert.Equal(0, _space[1].Counters.DeadlockSearches + _space[2].Counters.DeadlockSearches);
    }

    [Fact]
    public void Who_waits_for_its_turn_does_not_wait_for_what_those_before_it_want_elsewhere()
    {
        // t1 has a, and waits for b behind the reader t2, who waits for a too. When b is free both read it: no deadlock.
        LockId writer = Ask(3, "b", LockMode.EX, "t3");
        Ask(1, "a", LockMode.EX, "t1");
        Ask(2, "b", LockMode.PR, "t2");
        Ask(2, "a", LockMode.PR, "t2");
        LockId behind = Ask(1, "b", LockMode.PR, "t1");
        for (int i = 0; i < 3; i++)
        {
            _space.Tick(Interval * 1.1);
            _space.DeliverAll();
        }

        Assert.DoesNotContain(_space.Completions, completion => completion.Status == LockStatus.Deadlock);
        _space.Unlock(writer);
        _space.DeliverAll();
        Assert.True(_space.IsGranted(behind));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Who_is_behind_one_that_has_given_up_is_in_no_deadlock_though_the_master_has_not_heard_of_it(bool givesUp)
    {
        string resource = _space.NameFor(1);
        Ask(1, resource, LockMode.PR, "t1");
        LockId writer = Ask(2, resource, LockMode.EX, null);
        LockId again = Ask(1, resource, LockMode.PR, "t1"); // behind the writer, who waits for t1
        if (givesUp)
        {
            _space.Cancel(writer);
        }

        _space.Tick(Interval * 1.1);
        _space.DeliverAll((from, _) => from != 2);
        _space.DeliverAll();
        Assert.Equal(givesUp ? LockStatus.Granted : LockStatus.Deadlock, _space.Completions.Single(c => c.Id == again).Status);
    }

    [Fact]
    public void A_search_costs_a_few_messages_however_many_wait()
    {
        const int Waiters = 200;
        Ask(1, "a", LockMode.EX, "t");
        for (int i = 0; i < Waiters; i++)
        {
            Ask(i % 2 == 0 ? 2UL : 3UL, "a", LockMode.EX, $"t{i}");
        }

        _space.Tick(TimeSpan.FromMilliseconds(500));
        _space.DeliverAll();
        _space.Forget();
        _space.Tick(Interval);
        _space.DeliverAll();
        Assert.Equal(Waiters, _space[2].Counters.DeadlockSearches + _space[3].Counters.DeadlockSearches);
        Assert.InRange(_space.Sent.Count(sent => sent.Body is LockMessageBody.Probe), Waiters, 2 * Waiters);
    }

    private LockId Ask(ulong member, string resource, LockMode mode, string? owner, int priority = 0)
    {
        LockId id = default;
        var terms = new WaitTerms(owner, priority);
        _space.Do(member, core => id = core.Request(ResourceName.Create(resource), mode, LockFlags.None, _space.Now, terms));
        _space.DeliverAll();
        return id;
    }

    // t1 has a and wants b, t2 has b and, a moment later, wants a.
    private (LockId First, LockId Second) Entangle(bool owners = true, int firstPriority = 0)
    {
        Ask(1, "a", LockMode.EX, owners ? "t1" : null);
        Ask(2, "b", LockMode.EX, owners ? "t2" : null);
        LockId first = Ask(1, "b", LockMode.EX, owners ? "t1" : null, firstPriority);
        _space.Now += TimeSpan.FromMilliseconds(30);
        LockId second = Ask(2, "a", LockMode.EX, owners ? "t2" : null);
        _space.Tick(TimeSpan.FromMilliseconds(30)); // what acknowledgements there are
        _space.DeliverAll();
        return (first, second);
    }

    // One message at a time, until such a one was sent.
    private void DeliverUntil(Predicate<LockMessageBody> isSent)
    {
        while (!_space.Sent.Exists(sent => isSent(sent.Body)))
        {
            Assert.True(_space.DeliverOne(), "there is still something under way");
        }
    }
}
