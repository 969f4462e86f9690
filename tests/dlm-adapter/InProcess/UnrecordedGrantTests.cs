using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>Locks that were granted without an input to the core are locks like any other.</summary>
public sealed class UnrecordedGrantTests
{
    [Fact]
    public async Task It_excludes_users_here_and_elsewhere_and_is_notified()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock held = await TakeAsync(cluster[0], "r");
        await Assert.ThrowsAsync<LockNotAvailableException>(() => cluster[0].Lock("r", LockMode.CR, LockRequestOptions.NoQueue));
        await held.UnlockAsync();

        TaskCompletionSource<LockMode> blocks = new(TaskCreationOptions.RunContinuationsAsynchronously);
        held = await TakeAsync(cluster[0], "r", new() { OnBlocking = (_, mode) => blocks.TrySetResult(mode) });
        Task<HeldLock> waiter = cluster[1].Lock("r", LockMode.PR);
        Assert.Equal(LockMode.PR, await Eventually.Ends(blocks.Task, "the notice"));
        Assert.False(waiter.IsCompleted);
        await held.UnlockAsync();
        Assert.True((await Eventually.Ends(waiter, "the next holder")).Token > held.Token);
    }

    [Fact]
    public async Task The_token_of_one_that_was_never_recorded_is_not_issued_again()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock first = await TakeAsync(cluster[0], "r");
        await first.UnlockAsync();
        HeldLock remote = await Eventually.Ends(cluster[1].Lock("r", LockMode.EX), "the other member's lock");
        Assert.True(remote.Token > first.Token);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Mixed_with_all_other_ways_locks_exclude_and_tokens_grow(int seed)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockSpace space = cluster[0].Space;
        Random random = new(seed);
        HeldLock?[] held = new HeldLock?[48];
        FencingToken[] newest = new FencingToken[held.Length];
        for (int step = 0; step < 20_000; step++)
        {
            int at = random.Next(held.Length);
            string name = $"r{at}";
            int choice = random.Next(400);
            FencingToken token;
            if (held[at] is not { } holder)
            {
                if (choice == 0 && space.TryLock(ResourceName.Create(name), LockMode.EX, out QuickLock quick))
                {
                    token = quick.Token;
                    quick.Unlock();
                }
                else
                {
                    token = (held[at] = await space.LockAsync(name, LockMode.EX)).Token;
                }
            }
            else if (choice == 0)
            {
                await holder.ConvertAsync(LockMode.PW);
                token = holder.Token;
            }
            else
            {
                if (choice == 1)
                {
                    await Assert.ThrowsAsync<LockNotAvailableException>(
                        () => cluster[0].Lock(name, LockMode.PR, LockRequestOptions.NoQueue));
                }
                else if (choice == 2)
                {
                    await holder.LockAsync("below", LockMode.EX);
                }

                await holder.DisposeAsync();
                held[at] = null;
                continue;
            }

            Assert.True(token > newest[at], $"step {step}: {token} after {newest[at]}");
            newest[at] = token;
        }

        Assert.Null(space.LostReason);
        Assert.Equal(held.Count(each => each is not null), space.Status.Counters.Held);
    }

    [Fact]
    public async Task A_disposed_lock_never_stands_for_the_next_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock first = await TakeAsync(cluster[0], "r");
        FencingToken token = first.Token;
        await first.DisposeAsync();
        HeldLock second = await cluster[0].Lock("r", LockMode.EX);

        await first.DisposeAsync();
        await Assert.ThrowsAsync<LockReleasedException>(() => first.ConvertAsync(LockMode.NL).AsTask());
        Assert.Equal((false, token), (first.IsValid, first.Token));
        Assert.True(second.IsValid);
        await Assert.ThrowsAsync<LockNotAvailableException>(() => cluster[0].Lock("r", LockMode.CR, LockRequestOptions.NoQueue));
    }

    [Fact]
    public async Task A_resource_that_is_used_only_this_way_stays_with_its_master()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        string[] names = [.. Enumerable.Range(0, 16).Select(i => $"r{i}")]; // some have their directory entry at the other
        foreach (string name in names)
        {
            await (await TakeAsync(cluster[0], name)).UnlockAsync();
        }

        for (int second = 0; second < 25; second++)
        {
            cluster[0].Node.Inner.Lease.Advance(TimeSpan.FromSeconds(1));
            int steps = 0;
            cluster[0].BeforeInput = () => Interlocked.Increment(ref steps);
            await Eventually.Holds(() => Volatile.Read(ref steps) > 0, "a tick");
            foreach (string name in names)
            {
                Task<HeldLock> asked = cluster[0].Lock(name, LockMode.EX);
                Assert.True(asked.IsCompletedSuccessfully, $"{name} had to be looked up after {second} s");
                await (await asked).UnlockAsync();
            }
        }
    }

    [Fact]
    public async Task None_is_granted_without_the_lease()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        await (await TakeAsync(cluster[0], "r")).UnlockAsync();
        cluster[0].Node.Lease.RunOut();
        Task<HeldLock> asked = cluster[0].Lock("r", LockMode.EX);
        Assert.False(asked.IsCompleted);
        cluster[0].Node.Lease.Renew();
        await Eventually.Ends(asked, "the lock after the renewal");
    }

    [Fact]
    public async Task A_cache_can_reserve_tokens_under_it()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock held = await TakeAsync(cluster[0], "r");
        ICacheBackend backend = cluster[0].Space;
        Assert.True(await backend.RenewAsync(held, tokens: 8, Eventually.Deadline, CancellationToken.None) > held.Token);
    }

    [Fact]
    public async Task Operators_see_it_with_its_token()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        HeldLock held = await TakeAsync(cluster[0], "r");
        LockQuestion question = new() { Topic = LockTopic.Resources, Name = "r" };
        string answer = cluster.Cluster.Inspect(cluster[0].Space.Member, question.ToText());
        ResourcePage page = JsonSerializer.Deserialize(answer, InspectionJson.Default.ResourcePage)!;
        Assert.Equal(held.Token.Value, Assert.Single(Assert.Single(page.Resources).Locks).Token);
    }

    [Fact]
    public async Task A_member_whose_space_has_ended_stays_until_its_holder_lets_go()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        HeldLock held = await TakeAsync(cluster[0], "r");
        cluster[0].Space.End("a test ends it");
        Assert.True(held.Lost.IsCancellationRequested);

        Task<HeldLock> waiter = cluster[1].Lock("r", LockMode.EX);
        await Eventually.Holds(() => cluster[1].Space.Status.WaitsFor.Length > 0, "the other to wait", cluster.Describe);
        Assert.False(waiter.IsCompleted);
        Assert.Equal(2, cluster.Cluster.MembersOf("s").Count);
        await held.DisposeAsync();
        Assert.True((await Eventually.Ends(waiter, "the next holder", cluster.Describe)).Token > held.Token);
    }

    // EX, granted without an input to the core. A resource's first lock always takes one.
    private static Task<HeldLock> TakeAsync(TestMember member, string resource, LockRequestOptions? options = null) =>
        Eventually.Gives(
            async () =>
            {
                int asker = Environment.CurrentManagedThreadId;
                bool hasStepped = false;
                member.BeforeInput = () =>
                {
                    if (Environment.CurrentManagedThreadId == asker)
                    {
                        hasStepped = true;
                    }
                };
                Task<HeldLock> asked = member.Lock(resource, LockMode.EX, options);
                member.BeforeInput = null;
                HeldLock held = await asked;
                if (!hasStepped)
                {
                    return held;
                }

                await held.UnlockAsync();
                return null;
            },
            "a grant without an input to the core");
}
