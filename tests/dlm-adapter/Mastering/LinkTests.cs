namespace Cluster.Locks.Mastering.Tests;

public sealed class LinkTests
{
    [Fact]
    public void Who_joins_and_did_not_listen_yet_when_the_others_greeted_it_holds_up_nobody()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2).Started();
        space.StopAll(1);
        space.Add(3, slot: 2);
        space.Start(1, 2);
        space.Start(2, 2);
        space.LoseAll();
        space.Start(3, 2);
        space.DeliverAll();
        Assert.Equal([1UL, 2UL, 3UL], space.Recovered.Select(recovered => recovered.Member).Order());
    }

    [Fact]
    public void After_a_loss_everything_behind_it_follows_without_another_timeout()
    {
        const int Requests = 2000;
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2).Started();
        LockId[] asked = [.. Enumerable.Range(0, Requests).Select(i => space.Request(2, $"r{i}", LockMode.EX))];
        space.LoseAll();
        space.Tick(space.Options.RetransmitAfter);
        space.DeliverAll();
        Assert.Equal(Requests, asked.Count(space.IsGranted));
    }

    [Fact]
    public void A_member_that_does_not_answer_is_named()
    {
        LockSpaceDriver space = new LockSpaceDriver(MasteringPolicy.LowestSlot, 1, 2).Started();
        space.Tick(TimeSpan.FromSeconds(1));
        space.DeliverAll();
        LockId asked = space.Request(2, "r", LockMode.EX);
        Assert.Equal("", space[2].WaitsFor(space.Now));
        space.LoseAll();
        space.Tick(TimeSpan.FromSeconds(3));
        Assert.Equal("an answer from member 1 on n1, silent for 3 s", space[2].WaitsFor(space.Now));
        space.DeliverAll();
        Assert.True(space.IsGranted(asked));
        Assert.Equal("", space[2].WaitsFor(space.Now));
    }
}
