using Cluster.Consensus;
using static Cluster.Membership.Tests.TwoNodeTests;

namespace Cluster.Membership.Tests;

/// <summary>When one of two nodes fences its silent peer; see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeTurnTests
{
    [Fact]
    public void While_a_lease_of_the_peer_may_last_nothing_is_begun()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));

        Assert.Empty(driver.Log.Noted);
    }

    [Fact]
    public void The_side_that_is_not_favoured_waits_for_its_turn()
    {
        NodeDriver driver = Pair(Two with { TwoNodeFavoured = new NodeId(2) });
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromSeconds(4.8));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains(
            "the other node may fence first", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Run(TimeSpan.FromSeconds(1));

        Assert.Single(driver.Orders);
    }

    [Theory]
    [InlineData("", "1", "10", 1U, true)]
    [InlineData("weight", "10", "5", 2U, true)]
    [InlineData("weight", "5", "10", 1U, false)]
    [InlineData("weight", "5", "5", 2U, false)]
    [InlineData("weight", "much", "1", 1U, false)]
    public void The_side_that_counts_more_has_the_first_turn_and_of_equals_the_favoured_one(
        string label, string own, string peers, uint favoured, bool isFirst)
    {
        QuorumPolicy policy = Two with { TwoNodePriority = label, TwoNodeFavoured = new NodeId(favoured) };
        NodeDriver driver = Pair(policy);
        Weigh(driver, 1, own);
        Weigh(driver, 2, peers);
        (NodeRecord one, NodeRecord other) = (driver.Node.State.FindNode("n1")!, driver.Node.State.FindNode("n2")!);
        Assert.Equal((isFirst, !isFirst), (FirstTurn.IsOf(one, other, policy), FirstTurn.IsOf(other, one, policy)));
        Lose(driver);
        driver.Run(2 * driver.Timing.LeaseBound);
        Assert.Equal(isFirst ? 1 : 0, driver.Orders.Count);

        driver.Run(1.2 * policy.TwoNodeDelay);
        Assert.Equal("n2", driver.Orders[0].Target);
    }

    [Fact]
    public void A_node_that_was_stalled_itself_begins_to_count_anew()
    {
        NodeDriver driver = Pair(Two);
        Lose(driver);
        driver.Stall(TimeSpan.FromSeconds(30));
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));

        Assert.Empty(driver.Log.Noted);
    }

    [Fact]
    public void A_peer_that_this_daemon_has_never_heard_is_not_switched_off_when_a_third_that_led_goes()
    {
        NodeDriver driver = Third(heard: [3]);
        Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));
        Assert.Empty(driver.Log.Noted);
        Assert.Contains(
            "has not connected to it since it started", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.AgreeOnTurns(2);
        driver.Run(2 * driver.Timing.LeaseBound);

        Assert.Single(driver.Orders);
    }

    [Fact]
    public void The_silence_of_a_peer_counts_from_when_the_two_became_a_pair()
    {
        NodeDriver driver = Third(heard: [2, 3]);
        Lose(driver);
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(20));
        Assert.Empty(driver.Log.Noted);

        driver.Run(TimeSpan.FromSeconds(0.1));

        Assert.Single(driver.Log.Noted);
    }

    /// <summary>n3 led for a long time, in which n1 heard nobody else, and has just given up its vote.</summary>
    private static NodeDriver Third(uint[] heard)
    {
        var driver = new NodeDriver(quorum: Two);
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(heard));
        Assert.True(driver.Node.State.IsAssembled(driver.Node.Incarnation));
        driver.Log.Follow(new NodeId(3), term: 2);
        driver.Run(TimeSpan.FromSeconds(30));
        driver.Log.Configure(new ClusterConfiguration([new(1), new(2)], learners: [new(3)]));
        return driver;
    }
}
