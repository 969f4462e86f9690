using Cluster.Locks.Contract;
using Cluster.Locks.InProcess.Quick;

namespace Cluster.Locks.InProcess.Tests;

public sealed class QuickLockTests
{
    private static readonly ResourceName Name = ResourceName.Create("r");

    public static TheoryData<LockMode, LockMode> Pairs() => Cluster.Locks.Tests.LockCompatibilityTests.Pairs();

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task Holders_in_one_process_exclude_each_other_by_the_table(LockMode held, LockMode asked)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockSpace space = cluster[0].Space;
        Assert.True(space.TryLock(Name, held, out QuickLock first));
        bool isGranted = space.TryLock(Name, asked, out QuickLock second);
        Assert.Equal(LockCompatibility.AreCompatible(held, asked), isGranted);
        Assert.Equal(isGranted, second.IsValid);
        first.Unlock();
        if (isGranted)
        {
            Assert.Equal(asked, second.Mode);
            Assert.True(second.TryConvert(LockMode.EX));
            Assert.False(space.TryLock(Name, LockMode.CR, out _));
            second.Unlock();
        }

        Assert.True(space.TryLock(Name, LockMode.EX, out QuickLock last));
        last.Unlock();
    }

    [Theory]
    [MemberData(nameof(Pairs))]
    public async Task Another_member_gets_what_the_holders_leave_it(LockMode held, LockMode asked)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        QuickLock quick = await TakeAsync(cluster[0], held);
        Task<HeldLock> other = cluster[1].Lock("r", asked);
        if (!LockCompatibility.AreCompatible(held, asked))
        {
            await Eventually.Holds(() => cluster[0].Space.Status.Counters.MessagesReceived > 0 && cluster[1].Space.Status.Counters.Waiting == 1, "the request");
            Assert.False(other.IsCompleted);
            quick.Unlock();
        }

        HeldLock got = await Eventually.Ends(other, "the other member's lock", cluster.Describe);
        if (LockCompatibility.AreCompatible(held, asked))
        {
            Assert.True(quick.IsValid);
            quick.Unlock();
        }

        await got.UnlockAsync();
    }

    [Fact]
    public async Task A_resource_that_is_merely_kept_is_refused_to_nobody()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        (await TakeAsync(cluster[0], LockMode.EX)).Unlock();
        Assert.Equal(1, cluster[0].Space.Status.Counters.Held);
        HeldLock remote = await cluster[1].Lock("r", LockMode.EX, LockRequestOptions.NoQueue);
        Assert.False(cluster[0].Space.TryLock(Name, LockMode.CR, out _));
        await remote.UnlockAsync();
        (await TakeAsync(cluster[0], LockMode.EX)).Unlock();
        await using HeldLock local = await cluster[0].Lock("r", LockMode.EX, LockRequestOptions.NoQueue);
        Assert.False(cluster[0].Space.TryLock(Name, LockMode.NL, out _));
    }

    [Fact]
    public async Task It_goes_on_while_the_group_recovers_and_gives_way_afterwards()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3);
        (await TakeAsync(cluster[0], LockMode.EX)).Unlock();
        TestMember victim = cluster[2];
        await cluster.KillAsync(victim);
        Assert.True(cluster[0].Space.TryLock(Name, LockMode.PR, out QuickLock during));
        Task<HeldLock> other = cluster[1].Lock("r", LockMode.EX);
        cluster.Cluster.ProveStopped(victim.Node);
        await cluster.UntilReadyAsync();
        Assert.False(other.IsCompleted);
        FencingToken token = during.Token;
        during.Unlock();
        await using HeldLock got = await Eventually.Ends(other, "the other member's lock", cluster.Describe);
        Assert.True(got.Token > token);
    }

    [Fact]
    public async Task Whoever_comes_after_a_token_was_seen_has_a_greater_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        FencingToken last = FencingToken.None;
        for (int round = 0; round < 3; round++)
        {
            for (int i = 0; i < 5; i++)
            {
                QuickLock held = await TakeAsync(cluster[0], LockMode.EX);
                Assert.True(held.Token > last);
                last = held.Token;
                Assert.Equal(last, held.Token);
                Assert.True(held.TryConvert(LockMode.PR) && held.TryConvert(LockMode.PW));
                Assert.True(held.Token > last);
                last = held.Token;
                held.Unlock();
            }

            await using HeldLock other = await cluster[1].Lock("r", LockMode.EX);
            Assert.True(other.Token > last);
            last = other.Token;
        }
    }

    [Fact]
    public async Task Nobody_who_holds_NL_is_kept_from_converting_up()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        (await TakeAsync(cluster[0], LockMode.EX)).Unlock();
        await using HeldLock least = await cluster[1].Lock("r", LockMode.NL);
        Assert.False(cluster[0].Space.TryLock(Name, LockMode.CR, out _));
        await least.ConvertAsync(LockMode.EX, LockRequestOptions.NoQueue);
        Assert.Equal(LockMode.EX, least.Mode);
    }

    [Fact]
    public async Task Without_the_lease_nothing_is_granted_and_nothing_held_may_be_used()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        QuickLock held = await TakeAsync(cluster[0], LockMode.PR);
        cluster[0].Node.Lease.RunOut();
        Assert.False(held.IsValid);
        Assert.False(cluster[0].Space.TryLock(Name, LockMode.PR, out _));
        cluster[0].Node.Lease.Renew();
        Assert.True(held.IsValid);
        Assert.True(cluster[0].Space.TryLock(Name, LockMode.PR, out QuickLock second));
        second.Unlock();
        held.Unlock();
    }

    [Fact]
    public async Task A_released_lock_is_known_by_its_copies_and_a_lost_space_by_all()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockSpace space = cluster[0].Space;
        Assert.True(space.TryLock(Name, LockMode.EX, out QuickLock first));
        QuickLock copy = first;
        first.Unlock();
        Assert.True(space.TryLock(Name, LockMode.EX, out QuickLock second)); // the same object beneath
        Assert.Throws<LockReleasedException>(copy.Unlock);
        Assert.Throws<LockReleasedException>(() => copy.TryConvert(LockMode.NL));
        Assert.Throws<LockReleasedException>(() => copy.Mode);
        Assert.Throws<LockReleasedException>(default(QuickLock).Unlock);
        Assert.True(second.IsValid);
        Assert.False(copy.IsValid);
        Assert.Throws<ArgumentException>(() => space.TryLock(Name, (LockMode)6, out _));
        Assert.Throws<ArgumentException>(() => space.TryLock(default, LockMode.EX, out _));
        await space.DisposeAsync();
        Assert.False(second.IsValid);
        second.Unlock();
        Assert.Throws<LockLostException>(() => space.TryLock(Name, LockMode.EX, out _));
    }

    [Fact]
    public async Task Quick_and_other_locks_of_two_members_keep_a_counter_exact()
    {
        const int Each = 3000;
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        long counter = 0;
        FencingToken greatest = FencingToken.None; // what a store would remember
        long quick = 0;
        int left = 2;

        async Task WithQuickLocks()
        {
            for (int done = 0; done < Each;)
            {
                if (cluster[0].Space.TryLock(Name, LockMode.EX, out QuickLock held))
                {
                    long read = counter;
                    Assert.True(held.Token > greatest);
                    greatest = held.Token;
                    Thread.SpinWait(20);
                    counter = read + 1;
                    held.Unlock();
                    done++;
                    Interlocked.Increment(ref quick);
                }
                else
                {
                    await Task.Yield();
                }
            }

            Interlocked.Decrement(ref left);
        }

        long others = 0;
        async Task WithLocks(TestMember member)
        {
            while (Volatile.Read(ref left) > 0)
            {
                await Task.Delay(1); // TryLock waits in no queue: it needs moments in which nobody else wants the resource
                await using HeldLock held = await member.Lock("r", LockMode.EX);
                long read = counter;
                Assert.True(held.Token > greatest);
                greatest = held.Token;
                await Task.Yield();
                counter = read + 1;
                Interlocked.Increment(ref others);
            }
        }

        // The first user masters the resource, and only the master has quick locks.
        QuickLock first = await TakeAsync(cluster[0], LockMode.EX);
        Task users = Task.WhenAll(
            Task.Run(WithQuickLocks), Task.Run(WithQuickLocks), Task.Run(() => WithLocks(cluster[0])), Task.Run(() => WithLocks(cluster[1])));
        await Eventually.Holds(() => cluster[1].Space.Status.Counters.Waiting > 0, "the other member to wait");
        first.Unlock();
        await Eventually.Ends(users, "all users to finish", cluster.Describe);
        Assert.Equal(2 * Each, quick);
        Assert.True(others > 0);
        Assert.Equal(quick + others, counter);
        Assert.All(cluster.Members, m => Assert.Empty(m.Logger.Errors));
    }

    [Fact]
    public async Task Steady_use_allocates_nothing()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        LockSpace space = cluster[0].Space;
        Use(space, 1000);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Use(space, 10_000);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        static void Use(LockSpace space, int times)
        {
            for (int i = 0; i < times; i++)
            {
                Assert.True(space.TryLock(Name, LockMode.PR, out QuickLock held) && held.TryConvert(LockMode.EX));
                held.Unlock();
            }
        }
    }

    [Fact]
    public void Counts_hold_as_many_as_there_is_room_for()
    {
        long counts = 0;
        int holders = 0;
        while (HolderCounts.TryAdd(counts, LockMode.PR, out long more))
        {
            counts = more;
            holders++;
        }

        Assert.Equal(4095, holders);
        Assert.Equal(LockMode.PR, HolderCounts.Strongest(counts));
        Assert.True(HolderCounts.TryAdd(counts, LockMode.CR, out _));
        Assert.True(HolderCounts.IsEmpty(counts - (holders * HolderCounts.Unit(LockMode.PR))));
    }

    // The first try may only find out who masters the resource.
    private static async Task<QuickLock> TakeAsync(TestMember member, LockMode mode)
    {
        QuickLock held = default;
        await Eventually.Holds(() => member.Space.TryLock(Name, mode, out held), $"a quick lock in {mode}");
        return held;
    }
}
