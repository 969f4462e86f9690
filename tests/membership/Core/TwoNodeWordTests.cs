using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A human's word on a lone node of two; see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeWordTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_humans_word_that_the_peer_is_off_lets_this_node_go_on_alone_and_is_recorded_as_that(bool isAttemptUnderWay)
    {
        NodeDriver driver = TwoNodeTests.Pair(isAttemptUnderWay ? TwoNodeTests.Two : TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(2) });
        Incarnation life = driver.Node.State.FindNode("n2")!.Incarnation;
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "g", Node = 2, Incarnation = life.Value, RequiredEvidence = Evidence.ConfirmedByHuman, Nonce = 1 },
        });
        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        Assert.Equal(isAttemptUnderWay ? 1 : 0, driver.Orders.Count);
        driver.Log.IsSyncing = false;
        Assert.Equal("", driver.Confirm(2, life));
        driver.Run(TimeSpan.FromSeconds(0.1));

        // Not before the intent is on disk: that of the attempt does not do, the peer may have spoken since.
        Assert.Empty(driver.Log.WentAlone);
        driver.Log.IsSyncing = true;
        driver.Log.Sync();
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal([new NodeId(2)], driver.Log.WentAlone);
        NodeRecord two = driver.Node.State.FindNode("n2")!;
        Assert.Equal((NodeLifeState.Fenced, Evidence.ConfirmedByHuman, "ann"), (two.State, two.Evidence, two.ConfirmedBy));
        Assert.Contains("confirmed stopped by ann", two.DownReason, StringComparison.Ordinal);
        Assert.Equal(GroupPhase.Empty, driver.Node.State.FindGroup("g")!.Phase);
        Assert.Empty(driver.Node.State.OpenOperations);
        Assert.True(driver.Node.IsQuorate(driver.Now));
        Assert.Equal("", driver.Node.StandoffState(driver.Now));

        // The agent that was at work must not switch it off when it is back.
        Assert.Equal(isAttemptUnderWay ? [(default(OperationId), 1U)] : [], driver.Cancels);
        driver.Node.AttemptFinished(default, 1, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Single(driver.Log.WentAlone);
    }

    [Fact]
    public void Without_any_device_and_in_maintenance_a_humans_word_is_enough()
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(2) });
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 2, Maintenance = true, Who = "ann" } });
        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        Assert.Empty(driver.Log.Noted);

        // The favoured side's delay is not kept: nobody is switched off.
        Assert.Equal("", driver.Confirm(2, Incarnation.None));
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Single(driver.Log.WentAlone);
        Assert.Equal((NodeLifeState.Fenced, Evidence.ConfirmedByHuman), (driver.StateOf(2), driver.Node.State.FindNode("n2")!.Evidence));
        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_group_that_demands_more_than_a_humans_word_waits_for_a_device_then()
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        Incarnation life = driver.Node.State.FindNode("n2")!.Incarnation;
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "g", Node = 2, Incarnation = life.Value, RequiredEvidence = Evidence.ObservedOff, Nonce = 1 },
        });
        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        Assert.Equal("", driver.Confirm(2, life));
        driver.Run(TimeSpan.FromSeconds(0.5));

        Assert.Equal(NodeLifeState.Fenced, driver.StateOf(2));
        Assert.Equal(GroupPhase.Stopped, driver.Node.State.FindGroup("g")!.Phase);
        FenceOrder order = driver.Orders[^1];
        Assert.NotEqual(default, order.Operation);
        driver.Node.AttemptFinished(order.Operation, order.Attempt, TwoNodeTests.Off, driver.Now);
        driver.Run(driver.Timing.Lease + TimeSpan.FromSeconds(0.3));
        Assert.Equal(GroupPhase.Empty, driver.Node.State.FindGroup("g")!.Phase);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_life_that_speaks_before_its_end_is_committed_is_not_given_away_on_a_humans_word(bool isAlone)
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(2) });
        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        driver.Log.RefusesAlone = isAlone ? "" : "not yet";
        driver.Log.IsFull = true;
        Assert.Equal("", driver.Confirm(2, Incarnation.None));
        driver.Run(TimeSpan.FromSeconds(0.1));
        Assert.Equal(isAlone ? 1 : 0, driver.Log.WentAlone.Count);

        // The word was wrong: the link heals.
        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Log.Silent.Clear();
        driver.Log.Lead(driver.Now, driver.Log.Status.Term.Value + 1);
        driver.Log.IsFull = false;
        driver.Run(TimeSpan.FromSeconds(2), () => driver.Hear(2));

        Assert.Equal(NodeLifeState.Up, driver.StateOf(2));
        Assert.DoesNotContain(driver.Proposed, command => command.FenceConfirm is not null);
    }

    [Theory]
    [InlineData("just heard", "was heard a moment ago")]
    [InlineData("booted", "may have continued alone and have newer data")]
    [InlineData("former life", "has ended; its newest is")]
    [InlineData("quorum", null)]
    [InlineData("off", null)]
    [InlineData("another", null)]
    public void A_humans_word_is_not_taken_for_what_it_does_not_say(string why, string? refusal)
    {
        NodeDriver driver = TwoNodeTests.Pair(why == "off" ? TwoNodeTests.Two with { TwoNode = false, WaitForAll = true } : TwoNodeTests.Two);
        driver.Log.IsInStep = why != "booted";
        if (why != "quorum")
        {
            TwoNodeTests.Lose(driver);
            driver.Run(why == "just heard" ? driver.Timing.Lease + TimeSpan.FromMilliseconds(30) : driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        }

        int noted = driver.Log.Noted.Count;
        string? answer = driver.Confirm(why == "another" ? 3U : 2U, why == "former life" ? new Incarnation(999) : Incarnation.None);

        Assert.Equal(refusal is null, answer is null);
        Assert.Contains(refusal ?? "", answer ?? "", StringComparison.Ordinal);
        Assert.Equal(noted, driver.Log.Noted.Count);
        driver.Run(TimeSpan.FromSeconds(0.2));
        Assert.Empty(driver.Log.WentAlone);
    }

    [Fact]
    public void A_peer_that_is_heard_makes_a_humans_word_void()
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two with { TwoNodeFavoured = new NodeId(2) });
        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(20));
        driver.Log.IsSyncing = false;
        Assert.Equal("", driver.Confirm(2, Incarnation.None));
        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Log.Sync();
        driver.Log.IsSyncing = true;
        driver.Run(TimeSpan.FromSeconds(0.2));
        Assert.Empty(driver.Log.WentAlone);

        // What it said is forgotten: if the peer falls silent again, a device decides, as if nobody had said anything.
        driver.Run(driver.Timing.LeaseBound + TwoNodeTests.Two.TwoNodeDelay - TimeSpan.FromSeconds(0.5));
        Assert.Empty(driver.Orders);
        driver.Run(TimeSpan.FromSeconds(0.7));
        Assert.Single(driver.Orders);
        Assert.Empty(driver.Log.WentAlone);
    }
}
