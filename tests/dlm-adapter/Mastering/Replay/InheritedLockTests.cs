using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>Member 3 succeeds member 2, whose user held "r".</summary>
public sealed class InheritedLockTests
{
    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_lock_that_an_earlier_generation_has_given_away_is_refused(bool isMutant)
    {
        (LockSpaceDriver space, FencingToken token) = AfterTheEndOfMember2();
        Start(space, 2, departed: 2);
        LockId between = space.Request(1, "r", LockMode.EX);
        space.DeliverAll();
        Assert.True(space.Granted(between).Token > token);
        space.Unlock(between);

        space.Add(3, 1);
        space[3].Mutate(isMutant ? ReplayMutation.AnyFormerMember : ReplayMutation.None);
        LockId replayed = Restore(space, token);
        Start(space, 3);

        Assert.Equal(!isMutant, space.Completions.Exists(each => each.Id == replayed && each.Status == LockStatus.Lost));
        Assert.False(space[3].TakesReplays);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_outdated_claim_is_judged_again_if_its_master_ends_before_its_refusal_arrives(bool isHolderReplayed)
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2, 4).Started();
        LockId once = space.Request(2, "r", LockMode.EX);
        space.DeliverAll();
        FencingToken token = space.Granted(once).Token;
        space.Unlock(once);
        LockId truly = space.Request(4, "r", LockMode.EX);
        space.DeliverAll();
        RestoredLock trueClaim = new(new MemberId(4), space.Granted(truly).Token);
        space.Kill(2);
        space.Add(3, 3);
        LockId replayed = Restore(space, token);

        // The master hears the last barrier last, so that the others have recovered when it refuses the claim.
        bool HasSentLocks(ulong member) =>
            space.Sent.Exists(m => m.From == member && m.Body is LockMessageBody.PhaseDone { Phase: RecoveryPhase.Locks });
        space.Forget();
        Start(space, 2, departed: 2, deliver: (from, to) => (from, to) != (4, 1) || !HasSentLocks(1));
        Assert.Contains(space.Recovered, each => each.Member == 3);
        Assert.Empty(space.Completions);
        space.Kill(1);
        if (isHolderReplayed)
        {
            space.Kill(4);
            space.Add(5, 5);
            truly = space.Request(5, "r", LockMode.EX);
            space.Do(5, core => core.Restore(truly, trueClaim));
        }

        Start(space, 3, departed: 1, alsoDeparted: isHolderReplayed ? 4u : 0);

        Assert.Equal([(replayed, LockStatus.Lost)], space.Completions.Select(each => (each.Id, each.Status)));
        Assert.Equal(LockCallResult.Accepted, space.Unlock(truly));
    }

    [Fact]
    public void A_member_of_an_older_release_that_joins_during_the_replay_has_to_leave()
    {
        (LockSpaceDriver space, FencingToken token) = AfterTheEndOfMember2();
        space.Add(3, 1);
        Restore(space, token);
        space.Options = space.Options with { Abilities = Abilities.None };
        space.Add(4, 2);
        space.Forget();
        Start(space, 2, departed: 2);

        Assert.Equal(LockSpaceState.Ended, space[4].State);
        Assert.Empty(space.Recovered);
        space.Kill(4);
        Start(space, 3, departed: 4);
        LockId other = space.Request(1, "r", LockMode.PR, LockFlags.NoQueue);
        space.DeliverAll();
        Assert.Equal([(other, LockStatus.Again)], space.Completions.Select(each => (each.Id, each.Status)));
    }

    private static (LockSpaceDriver, FencingToken) AfterTheEndOfMember2()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2).Started();
        LockId held = space.Request(2, "r", LockMode.EX);
        space.DeliverAll();
        space.Kill(2);
        return (space, space.Granted(held).Token);
    }

    private static LockId Restore(LockSpaceDriver space, FencingToken token)
    {
        LockId id = space.Request(3, "r", LockMode.EX);
        space.Do(3, core => core.Restore(id, new RestoredLock(new MemberId(2), token)));
        return id;
    }

    private static void Start(
        LockSpaceDriver space, ulong generation, ulong departed = 0, Func<ulong, ulong, bool>? deliver = null,
        ulong alsoDeparted = 0)
    {
        GroupMember[] members = [.. space.Members.Select(id => LockSpaceDriver.MemberOf(id, (int)id))];
        GroupMember[] gone =
            [.. new[] { departed, alsoDeparted }.Where(id => id != 0).Select(id => LockSpaceDriver.MemberOf(id, 0))];
        foreach (GroupMember member in members)
        {
            space.Do(member.Id.Value, core => core.Start(new Generation(generation), members, gone, space.Now));
        }

        space.DeliverAll(deliver);
    }
}
