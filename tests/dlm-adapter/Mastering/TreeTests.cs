namespace Cluster.Locks.Mastering.Tests;

public sealed class TreeTests
{
    public static TheoryData<MasteringPolicy> Policies => [MasteringPolicy.Directory, MasteringPolicy.LowestSlot];

    [Theory]
    [MemberData(nameof(Policies))]
    public void A_sub_lock_excludes_others_below_the_same_resource_only(MasteringPolicy policy)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2).Started();
        LockId first = Lock(space, 1, "r", LockMode.NL);
        LockId second = Lock(space, 2, "r", LockMode.NL);
        LockId elsewhere = Lock(space, 2, "s", LockMode.NL);
        Lock(space, 1, "x", LockMode.EX, first);
        Lock(space, 2, "x", LockMode.EX, elsewhere);
        Lock(space, 2, "x", LockMode.EX);
        LockId waits = space.Request(2, "x", LockMode.EX, parent: second);
        space.DeliverAll();
        Assert.False(space.IsGranted(waits));
    }

    [Fact]
    public void Below_a_lock_whose_master_is_here_nothing_is_sent()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();
        LockId parent = Lock(space, 1, space.NameFor(2), LockMode.CR);
        space.Forget();
        LockId below = space.Request(1, "a name that another member would be the directory of", LockMode.EX, parent: parent);
        Assert.True(space.IsGranted(below));
        Assert.Empty(space.Sent);
    }

    [Theory]
    [MemberData(nameof(Policies))]
    public void When_a_master_dies_the_whole_tree_goes_to_one_other(MasteringPolicy policy)
    {
        LockSpaceDriver space = new LockSpaceDriver(policy, 1, 2, 3).Started();
        Lock(space, 1, "r", LockMode.NL); // member 1 is the master
        LockId[] parents = [Lock(space, 2, "r", LockMode.CR), Lock(space, 3, "r", LockMode.CR)];
        LockId below = Lock(space, 2, "x", LockMode.PR, parents[0]);
        LockId deep = Lock(space, 2, "y", LockMode.EX, below);
        LockId other = Lock(space, 3, "x", LockMode.PR, parents[1]);
        LockId waits = space.Request(3, "y", LockMode.EX, parent: other);
        space.DeliverAll();
        space.Kill(1);
        space.StopAll(1, 1);
        space.Unlock(deep, LockFlags.ForceUnlock); // while nobody is master
        deep = space.Request(2, "y", LockMode.EX, parent: below);
        space.StartAll(2);
        space.DeliverAll();
        Assert.Contains(6, new[] { space[2].Counters.MasteredLocks, space[3].Counters.MasteredLocks });
        Assert.True(space.IsGranted(waits) != space.IsGranted(deep));
    }

    [Fact]
    public void A_parent_goes_after_its_sub_locks_and_both_at_once_while_the_group_is_stopped()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2).Started();
        LockId parent = Lock(space, 2, "r", LockMode.PR);
        LockId below = Lock(space, 2, "x", LockMode.EX, parent);
        Assert.Equal(LockCallResult.HasSubLocks, space.Unlock(parent, LockFlags.ForceUnlock));
        space.StopAll(1);
        Assert.Equal(LockCallResult.Accepted, space.Unlock(below));
        Assert.Equal(LockCallResult.Accepted, space.Unlock(parent));
        space.StartAll(2);
        space.DeliverAll();
        Assert.Equal(0, space[1].Counters.MasteredLocks);
    }

    [Fact]
    public void Only_a_lock_that_is_held_here_can_be_a_parent_and_a_tree_has_an_end()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2).Started();
        LockId theirs = Lock(space, 2, "r", LockMode.NL);
        Assert.Throws<ArgumentException>(() => space.Request(1, "x", LockMode.EX, parent: theirs));
        LockId parent = Lock(space, 1, "r", LockMode.EX);
        LockId waits = space.Request(1, "r", LockMode.EX);
        Assert.Throws<ArgumentException>(() => space.Request(1, "x", LockMode.EX, parent: waits));
        for (int level = 2; level <= 16; level++)
        {
            parent = Lock(space, 1, "x", LockMode.EX, parent);
        }

        Assert.Contains("depth 17", Assert.Throws<ArgumentException>(() => space.Request(1, "x", LockMode.EX, parent: parent)).Message, StringComparison.Ordinal);
    }

    private static LockId Lock(LockSpaceDriver space, ulong member, string resource, LockMode mode, LockId parent = default)
    {
        LockId id = space.Request(member, resource, mode, parent: parent);
        space.DeliverAll();
        Assert.True(space.IsGranted(id));
        return id;
    }
}
