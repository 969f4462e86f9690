using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>How members of release 0.6.0 and of this one agree on what they do.</summary>
public sealed class UpgradeTests
{
    private static readonly LockSpaceOptions Named = new() { Self = new MemberId(1), Policy = MasteringPolicy.DirectoryIfAllCan };
    private static readonly LockSpaceOptions Old = Named with { Policy = MasteringPolicy.LowestSlot, Abilities = Abilities.None };

    [Fact]
    public void Beside_an_old_member_the_lowest_slot_masters_and_after_it_the_first_user()
    {
        LockSpaceDriver space = Of(Named, Named, Old).Started();
        Assert.Equal((false, "member 3 on n3"), (space[2].AllHave(Abilities.Ranges), space[2].DescribeLacking(Abilities.Ranges)));
        LockId keeper = Lock(space, 2, "before", LockMode.NL);
        ValueContents written = ValueContents.Copy(Enumerable.Repeat((byte)7, 32).ToArray());
        space.Unlock(Lock(space, 1, "before", LockMode.EX), LockFlags.ValBlk, written);
        Assert.Equal([1, 0, 0], Mastered(space));

        space.Kill(3);
        Restart(space, 2);
        Assert.True(space[2].AllHave(Abilities.All));
        Assert.DoesNotContain(space.Sent, sent => sent.Body is LockMessageBody.Holding);
        Lock(space, 2, "after", LockMode.EX);
        Assert.Equal([1, 1], Mastered(space));

        // Only the master has the value block: a rebuild would have lost it.
        space.Convert(keeper, LockMode.PR, LockFlags.ValBlk);
        space.DeliverAll();
        Assert.Equal((written, true), (space[2].ValueOf(keeper, out bool isValid), isValid));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public void When_an_old_member_joins_the_lowest_slot_takes_all_locks_over(int slotOfOld)
    {
        var space = new LockSpaceDriver(MasteringPolicy.DirectoryIfAllCan);
        space.Add(1, 1);
        space.Add(2, 2);
        space.Started();
        LockId[] held = [Lock(space, 1, "a", LockMode.EX), Lock(space, 2, "b", LockMode.EX)];
        Assert.Equal([1, 1], Mastered(space));

        space.Options = Old;
        space.Add(3, slotOfOld);
        Restart(space, 2);
        Assert.Equal(slotOfOld == 0 ? [0, 0, 2] : (long[])[2, 0, 0], Mastered(space));
        LockId[] waiting = [space.Request(3, "a", LockMode.EX), space.Request(3, "b", LockMode.EX)];
        space.DeliverAll();
        Assert.DoesNotContain(waiting, space.IsGranted);
        Array.ForEach(held, id => space.Unlock(id));
        space.DeliverAll();
        Assert.All(waiting, id => Assert.True(space.IsGranted(id)));
    }

    [Fact]
    public void A_joiner_that_lacks_what_another_depends_on_is_dismissed_and_nothing_is_lost()
    {
        LockSpaceDriver space = Of(Named, Named).Started();
        LockId held = Lock(space, 2, "r", LockMode.EX);
        WaitTerms range = new() { Range = new RangeTerms(new LockRange(0, 9)) };
        space.Do(2, core => core.Request(ResourceName.Create("file"), LockMode.EX, LockFlags.None, space.Now, range));
        space.DeliverAll();
        space.Options = Old;
        space.Add(3, 2);
        Restart(space, 2);
        Assert.Equal(LockSpaceState.Ended, space[3].State);
        Assert.Empty(space.Recovered);
        Assert.DoesNotContain(space.Sent, sent => sent.Body is LockMessageBody.Holding);
        Assert.Contains("member 3 on n3 (which has to leave", space[1].WaitsFor(space.Now), StringComparison.Ordinal);

        space.Kill(3);
        Restart(space, 3);
        LockId waits = space.Request(1, "r", LockMode.EX);
        space.DeliverAll();
        Assert.False(space.IsGranted(waits));
        space.Unlock(held);
        space.DeliverAll();
        Assert.True(space.IsGranted(waits));
    }

    [Fact]
    public void A_joiner_that_depends_on_what_an_older_member_lacks_leaves()
    {
        LockSpaceDriver space = Of(Old, Named).Started();
        FencingToken token = space.Granted(Lock(space, 2, "r", LockMode.EX)).Token;
        space.Kill(2);
        space.Add(3, 1);
        LockId replayed = space.Request(3, "r", LockMode.EX);
        space.Do(3, core => core.Restore(replayed, new RestoredLock(new MemberId(2), token)));
        GroupMember[] members = [LockSpaceDriver.MemberOf(1, 0), LockSpaceDriver.MemberOf(3, 1)];
        foreach (GroupMember member in members)
        {
            space.Do(member.Id.Value, core => core.Start(new(2), members, [LockSpaceDriver.MemberOf(2, 1)], space.Now));
        }

        space.DeliverAll();
        Assert.Equal((LockSpaceState.Recovering, LockSpaceState.Ended), (space[1].State, space[3].State));
        Assert.Contains("member 1 on n1", space[3].EndReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_joiner_outlasts_a_pause_of_an_older_member_and_reports_it()
    {
        LockSpaceDriver space = Of(Named, Named);
        space.Start(2, 1);
        for (int tick = 0; tick < 48; tick++)
        {
            space.Tick(TimeSpan.FromMilliseconds(250));
        }

        Assert.Equal(LockSpaceState.Recovering, space[2].State);
        Assert.Equal([new MemberId(1)], space[2].FindStalledPeers().Unreachable);
    }

    private static LockSpaceDriver Of(params LockSpaceOptions[] members)
    {
        var space = new LockSpaceDriver(MasteringPolicy.DirectoryIfAllCan);
        for (int slot = 0; slot < members.Length; slot++)
        {
            space.Options = members[slot];
            space.Add((ulong)slot + 1, slot);
        }

        return space;
    }

    private static void Restart(LockSpaceDriver space, ulong generation)
    {
        space.Forget();
        space.StopAll(generation - 1);
        space.StartAll(generation);
        space.DeliverAll();
    }

    private static long[] Mastered(LockSpaceDriver space) =>
        [.. space.Members.Select(each => space[each].Counters.MasteredLocks)];

    private static LockId Lock(LockSpaceDriver space, ulong member, string resource, LockMode mode)
    {
        LockId id = space.Request(member, resource, mode, LockFlags.ValBlk);
        space.DeliverAll();
        Assert.True(space.IsGranted(id));
        return id;
    }
}
