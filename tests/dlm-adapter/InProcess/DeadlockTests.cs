using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class DeadlockTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(30);

    [Fact]
    public async Task Of_two_that_wait_for_each_other_the_one_that_counts_less_is_refused_and_told_why()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        LockRequestOptions more = new() { Owner = "payroll", DeadlockPriority = 1, DeadlockInterval = Soon };
        LockRequestOptions less = new() { Owner = "report", DeadlockInterval = Soon };
        HeldLock a = await cluster[0].Lock("a", LockMode.EX, more);
        HeldLock b = await cluster[1].Lock("b", LockMode.PR, less);
        Task<HeldLock> waits = cluster[0].Lock("b", LockMode.EX, more);
        LockDeadlockException refused = await Assert.ThrowsAsync<LockDeadlockException>(
            () => Eventually.Ends(cluster[1].Lock("a", LockMode.CR, less), "the deadlock to be broken", cluster.Describe));
        Assert.Equal(
            $"CR on 'a' was refused to break a deadlock: 'report' of member {cluster[1].Space.Member.Value} on n2 waits for CR on 'a', held in EX by "
            + $"'payroll' of member {cluster[0].Space.Member.Value} on n1, which waits for EX on 'b', held in PR by "
            + $"'report' of member {cluster[1].Space.Member.Value} on n2; release what is held, then try again",
            refused.Message);
        Assert.False(waits.IsCompleted);
        Assert.Equal(1, cluster.Members.Sum(m => m.Space.Status.Counters.Deadlocks));
        await b.UnlockAsync();
        await (await Eventually.Ends(waits, "the other one to go on")).UnlockAsync();
        await a.UnlockAsync();
    }

    [Fact]
    public async Task Sub_locks_have_their_parents_owner_and_can_be_in_a_deadlock_too()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock mine = await cluster[0].Lock("r", LockMode.CR, new() { Owner = "one" });
        HeldLock theirs = await cluster[1].Lock("r", LockMode.CR, new() { Owner = "two" });
        await mine.LockAsync("x", LockMode.EX);
        HeldLock below = await theirs.LockAsync("y", LockMode.EX);
        Task<HeldLock> waits = mine.LockAsync("y", LockMode.EX).AsTask();
        LockRequestOptions less = new() { DeadlockPriority = -1, DeadlockInterval = Soon };
        await Assert.ThrowsAsync<LockDeadlockException>(
            () => Eventually.Ends(theirs.LockAsync("x", LockMode.EX, less).AsTask(), "the deadlock to be broken", cluster.Describe));
        await below.UnlockAsync();
        await Eventually.Ends(waits, "the other one to go on");
    }

    [Fact]
    public async Task Whoever_asks_for_what_it_holds_itself_is_refused()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockRequestOptions options = new() { Owner = "one", DeadlockInterval = Soon };
        await using HeldLock held = await cluster[0].Lock("a", LockMode.EX, options);
        await Assert.ThrowsAsync<LockDeadlockException>(
            () => Eventually.Ends(cluster[0].Lock("a", LockMode.PR, options), "the deadlock to be broken", cluster.Describe));
        Assert.True(held.IsValid);
    }

    [Fact]
    public async Task Transactions_that_lock_in_any_order_all_come_to_their_end()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        Transfers transfers = new(accounts: 4);
        await Eventually.Ends(
            Task.WhenAll(cluster.Members.SelectMany(
                (m, at) => Enumerable.Range(0, 2).Select(user => transfers.RunAsync(m.Space, $"u{user}", 20, (at * 2) + user)))),
            "all transfers",
            cluster.Describe);
        Assert.Equal(0, transfers.Total);
        Assert.Equal(transfers.Refused, cluster.Members.Sum(m => m.Space.Status.Counters.Deadlocks));
        Assert.All(cluster.Members, m => Assert.Empty(m.Logger.Errors));
    }

    [Fact]
    public async Task Terms_that_make_no_sense_are_refused_at_once()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockRequestOptions[] wrong =
        [
            new() { Owner = "" },
            new() { Owner = new string('x', LockRequestOptions.MaxOwnerLength + 1) },
            new() { DeadlockInterval = TimeSpan.Zero },
            new() { DeadlockInterval = TimeSpan.FromDays(2) },
        ];
        await using HeldLock held = await cluster[0].Lock("a", LockMode.PR, new() { DeadlockInterval = Timeout.InfiniteTimeSpan });
        foreach (LockRequestOptions options in wrong)
        {
            await Assert.ThrowsAsync<ArgumentException>(() => cluster[0].Lock("a", LockMode.PR, options));
            await Assert.ThrowsAsync<ArgumentException>(() => held.ConvertAsync(LockMode.EX, options).AsTask());
        }

        await held.ConvertAsync(LockMode.EX);
    }
}
