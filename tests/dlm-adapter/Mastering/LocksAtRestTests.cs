using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>Locks that are held for long: packed, and used again. By itself, as other tests allocate too.</summary>
[CollectionDefinition(nameof(LocksAtRestTests), DisableParallelization = true)]
[Collection(nameof(LocksAtRestTests))]
public sealed class LocksAtRestTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(MasteringPolicy.Directory)]
    [InlineData(MasteringPolicy.LowestSlot)]
    public void They_are_used_again_like_any_other(MasteringPolicy policy)
    {
        LockSpaceDriver space = Start(policy);
        LockId[] old = LockMany(space, 2, LockMode.PR);
        Assert.Equal(old.Length, space[2].Counters.LocalLocks);

        FencingToken before = space.Granted(old[0]).Token;
        Assert.Equal(LockCallResult.Accepted, space.Convert(old[0], LockMode.EX));
        Assert.Equal(LockCallResult.InvalidArgument, space.Unlock(old[1], LockFlags.NoQueue));
        Assert.Equal(LockCallResult.Accepted, space.Unlock(old[1]));
        Assert.Equal(LockCallResult.NotFound, space.Unlock(old[1]));
        Assert.Equal(LockCallResult.Busy, space.Cancel(old[2]));
        LockId second = space.Request(2, "r3", LockMode.PR);
        LockId below = space.Request(2, "page", LockMode.EX, parent: old[4]);
        LockId others = space.Request(3, "r5", LockMode.EX);
        space.DeliverAll();
        LockCompletion converted = space.Completions.Last(c => c.Id == old[0]);
        Assert.True(converted is { Operation: 2, Status: LockStatus.Granted, Mode: LockMode.EX } && converted.Token > before);
        Assert.True(space.IsGranted(second) && space.IsGranted(below) && !space.IsGranted(others));
        Assert.Equal(new BlockingNotice(old[5], LockMode.EX), Assert.Single(space.Notices));
        space.Unlock(old[5]);
        space.DeliverAll();
        Assert.True(space.IsGranted(others));

        space.Forget();
        space.Do(2, core => core.End("over"));
        Assert.Equal(old.Length - 2 + 2, space.Completions.Count(c => c.Status == LockStatus.Lost));
    }

    [Theory]
    [InlineData(MasteringPolicy.Directory)]
    [InlineData(MasteringPolicy.LowestSlot)]
    public void They_find_a_new_master_when_theirs_is_gone(MasteringPolicy policy)
    {
        LockSpaceDriver space = Start(policy);
        LockMany(space, 1, LockMode.NL); // masters them
        LockId[] old = LockMany(space, 2, LockMode.EX);
        FencingToken[] tokens = [.. old.Select(id => space.Granted(id).Token)];
        space.Kill(1);
        space.StopAll(1, 1);
        space.StartAll(2);
        space.DeliverAll();
        Assert.Equal(old.Length, space[2].Counters.MasteredLocks + space[3].Counters.MasteredLocks);
        for (int i = 0; i < old.Length; i++)
        {
            ResourceName name = ResourceName.Create($"r{i}");
            (LockId id, TableLockView view) = Assert.Single(space[2].LocksOn(name).Concat(space[3].LocksOn(name)));
            Assert.Equal((old[i], LockMode.EX, tokens[i]), (id, view.Granted, view.Token));
        }

        LockId next = space.Request(3, "r7", LockMode.EX);
        space.DeliverAll();
        Assert.False(space.IsGranted(next));
        space.Unlock(old[7]);
        space.DeliverAll();
        Assert.True(space.Granted(next).Token > tokens[7]);
    }

    [Theory]
    [InlineData(false, 300)]
    [InlineData(true, 320)]
    public void One_takes_few_bytes_with_its_master_and_the_directory(bool hasUser, int most)
    {
        const long Locks = 100_000;
        LockSpaceCore core = new(new LockSpaceOptions { Self = new MemberId(1) });
        MonotonicTime now = new(1);
        core.SetLease(now + TimeSpan.FromDays(1), now);
        core.Start(new Generation(1), [LockSpaceDriver.MemberOf(1, 0)], [], now);
        UserLocks? users = hasUser ? new(core, new HostCounters([])) : null;
        users?.BeginStep(now);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        for (int i = 0; i < Locks; i++)
        {
            ResourceName name = ResourceName.Create($"inode/{i}");
            if (users is null)
            {
                core.Request(name, LockMode.EX, LockFlags.None, now);
            }
            else
            {
                users.Request(new SilentUser(), name, LockMode.EX, LockFlags.None, terms: default, parent: null);
                users.Reports.Deliver();
            }

            core.Effects.Clear();
        }

        long each = (GC.GetTotalMemory(forceFullCollection: true) - before) / Locks;
        output.WriteLine($"{each} bytes a lock");
        Assert.InRange(each, 1, most);
        Assert.Equal(hasUser ? Locks : 0, users?.Count ?? 0);
        Assert.Equal((Locks, Locks, Locks), (core.Counters.LocalLocks, core.Counters.MasteredLocks, core.Counters.DirectoryEntries));
    }

    [Fact]
    public void A_lock_that_was_converted_too_often_to_be_packed_still_converts()
    {
        LockSpaceDriver space = Start(MasteringPolicy.Directory);
        LockId old = space.Request(1, "old", LockMode.NL);
        space.DeliverAll();
        for (int each = 0; each < ushort.MaxValue; each++)
        {
            space.Convert(old, LockMode.NL);
        }

        LockMany(space, 1, LockMode.EX);
        space.Forget();
        space.Convert(old, LockMode.EX);
        Assert.Equal((LockMode.EX, ushort.MaxValue + 2u), (space.Granted(old).Mode, space.Granted(old).Operation));
    }

    private static LockSpaceDriver Start(MasteringPolicy policy)
    {
        var space = new LockSpaceDriver(policy);
        space.Options = space.Options with { LocksAtHand = 0 };
        for (ulong member = 1; member <= 3; member++)
        {
            space.Add(member, (int)member);
        }

        return space.Started();
    }

    private static LockId[] LockMany(LockSpaceDriver space, ulong member, LockMode mode)
    {
        var locks = new LockId[20];
        for (int i = 0; i < locks.Length; i++)
        {
            locks[i] = space.Request(member, $"r{i}", mode);
            space.DeliverAll();
        }

        return locks;
    }

    private sealed class SilentUser : HostedLock
    {
        protected internal override void OnGranted(LockGrant held)
        {
        }

        protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held) => Assert.Fail(text);

        protected internal override void OnBlocking(LockMode mode) => Assert.Fail("nobody else asks");

        protected internal override void OnLost(string reason) => Assert.Fail(reason);
    }
}
