using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;

namespace Cluster.Locks.InProcess.Tests;

public sealed class CountingSemaphoreTests
{
    [Fact]
    public async Task Callers_that_come_together_get_exactly_the_free_permits()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);

        HeldLock?[] permits = await Task.WhenAll(Enumerable.Range(0, 12).Select(caller =>
            new CountingSemaphore(cluster[caller % 2].Space, "s", 8).TryAcquireAsync(TimeSpan.Zero).AsTask()));

        Assert.Equal(8, permits.Count(permit => permit is not null));
    }

    [Fact]
    public async Task Waiters_are_served_in_order_by_any_permit_and_no_newcomer_overtakes()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        CountingSemaphore semaphore = new(cluster[0].Space, "s", 2);
        HeldLock[] held = [await semaphore.AcquireAsync(), await semaphore.AcquireAsync()];
        List<Task<HeldLock>> waiters = [];
        for (int count = 1; count <= 4; count++)
        {
            // The first waits for both permits, each other one for its turn.
            waiters.Add(semaphore.AcquireAsync().AsTask());
            await Eventually.Holds(() => cluster[0].Space.Status.Counters.Waiting == count + 1, "the waiter to queue");
        }

        for (int next = 0; next < waiters.Count; next++)
        {
            Assert.DoesNotContain(waiters.Skip(next), waiter => waiter.IsCompleted);
            await held[next % 2].DisposeAsync();
            Assert.Null(await semaphore.TryAcquireAsync(TimeSpan.Zero));
            held[next % 2] = await Eventually.Ends(waiters[next], "the next waiter");
        }
    }

    [Fact]
    public async Task A_wait_that_is_given_up_keeps_nothing()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        CountingSemaphore semaphore = new(cluster[0].Space, "s", 1);
        HeldLock held = await semaphore.AcquireAsync();
        using CancellationTokenSource giveUp = new();

        Assert.Null(await semaphore.TryAcquireAsync(TimeSpan.FromMilliseconds(20)));
        Task canceled = semaphore.TryAcquireAsync(TimeSpan.FromHours(1), giveUp.Token).AsTask();
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await held.DisposeAsync();

        Assert.NotNull(await semaphore.TryAcquireAsync(TimeSpan.Zero));
    }

    [Fact]
    public async Task Under_contention_the_count_is_never_exceeded_and_no_permit_leaks()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        int inside = 0;

        await Eventually.Ends(Task.WhenAll(Enumerable.Range(0, 8).Select(UseAsync)), "all users");

        await Eventually.Holds(() => cluster.Members.TrueForAll(each => each.Space.Status.Counters.Held == 0), "no lock left");

        async Task UseAsync(int user)
        {
            CountingSemaphore semaphore = new(cluster[user % 2].Space, "s", 3);
            for (int round = 0; round < 15; round++)
            {
                await using HeldLock permit = await semaphore.AcquireAsync();
                Assert.InRange(Interlocked.Increment(ref inside), 1, 3);
                await Task.Delay(1);
                Interlocked.Decrement(ref inside);
            }
        }
    }

    [Fact]
    public async Task A_failed_holders_permit_passes_on_only_after_its_fence()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        await using TestMember failed = cluster[0];
        await new CountingSemaphore(failed.Space, "s", 1).AcquireAsync();
        Task<HeldLock> next = new CountingSemaphore(cluster[1].Space, "s", 1).AcquireAsync().AsTask();

        await cluster.KillAsync(failed);
        Assert.False(next.IsCompleted);
        cluster.Cluster.ProveStopped(failed.Node);

        Assert.True((await Eventually.Ends(next, "the permit")).IsValid);
    }
}
