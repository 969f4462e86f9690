using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Two that lost each other and meet again while one is having the other switched off; see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeHealedTests
{
    [Fact]
    public void A_peer_that_is_heard_while_the_agent_is_at_work_is_spared()
    {
        NodeDriver driver = Ordered();

        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));

        Assert.Equal([(default(OperationId), 1U)], driver.Cancels);
        Assert.False(driver.Log.Noted[^1].IsNone, "the device may still act, and a next daemon must know of that");

        // What the agent did at the last moment is no proof any more: the peer may have been switched on again since.
        driver.Node.AttemptFinished(default, 1, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Empty(driver.Log.WentAlone);

        // If it is silent from now on, because the order reached its switch all the same, another round begins.
        driver.Run(2 * driver.Timing.LeaseBound);
        Assert.Equal([1U, 2U], driver.Orders.Select(order => order.Attempt));
    }

    [Fact]
    public void Words_that_bring_no_quorum_end_a_round_only_so_often()
    {
        NodeDriver driver = Ordered();
        for (int round = 1; round <= 4; round++)
        {
            driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), (ulong)round));
            driver.AgreeOnTurns(2);
            Assert.Equal(Math.Min(round, 3), driver.Cancels.Count);
            driver.Run(3 * driver.Timing.LeaseBound);
        }

        Assert.Equal([1U, 2U, 3U, 4U], driver.Orders.Select(order => order.Attempt));
    }

    [Fact]
    public void While_the_agent_is_at_work_the_peer_is_asked_for_a_sign_of_life_with_every_heartbeat()
    {
        NodeDriver driver = Ordered();
        driver.Sent.Clear();

        driver.Run(10 * driver.Timing.HeartbeatInterval);

        Ping[] asked = [.. driver.Sent.OfType<Ping>()];
        Assert.InRange(asked.Length, 8, 11);
        Assert.All(asked, ping => Assert.Equal((new NodeId(2), new NodeId(1)), (ping.To, ping.Origin)));
        Assert.Empty(driver.Cancels);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_that_has_lost_its_disk_answers_and_is_as_good_as_silent(bool isMember)
    {
        NodeDriver driver = Ordered();

        driver.Receive(new Pong(new NodeId(2), new NodeId(1), new NodeId(1), 1, isMember ? driver.Node.State.FindNode("n2")!.Incarnation : Incarnation.None));

        Assert.Equal(isMember ? 1 : 0, driver.Cancels.Count);
        Assert.DoesNotContain(driver.Sent, message => message.To == new NodeId(1));
    }

    [Fact]
    public void A_stall_of_its_own_does_not_call_an_agent_back_that_was_sent_for_good_reason()
    {
        NodeDriver driver = Ordered();

        driver.Stall(TimeSpan.FromSeconds(1));
        driver.Run(TimeSpan.FromSeconds(0.1));

        Assert.Empty(driver.Cancels);
    }

    [Fact]
    public void The_order_may_have_gone_out_so_the_peers_vote_is_not_counted_on_until_it_can_have_no_effect_any_more()
    {
        NodeDriver driver = Ordered();
        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Log.Silent.Clear();
        driver.Log.Lead(driver.Now, driver.Log.Status.Term.Value + 1);
        driver.Log.Changes.Clear();
        driver.Commit(new Command { NodeJoin = new NodeJoin { Node = 3, Name = "n3", Nonce = 999, BootId = "again", FeatureLevel = FeatureLevels.Understood } });

        // A third vote would be decided by both: were the other switched off now, that would stay undecided for ever.
        driver.Run(TimeSpan.FromSeconds(15), () => driver.Hear(2, 3));
        Assert.Empty(driver.Log.Changes);

        driver.Run(TimeSpan.FromSeconds(7), () => driver.Hear(2, 3));
        Assert.Equal("voters 1 2 3", driver.Log.Configuration.ToString());
    }

    [Theory]
    [InlineData("poison-pill", "next", true)]
    [InlineData("poison-pill", "b2", false)]
    [InlineData("ipmi", "next", false)]
    public void A_poison_pill_casts_no_doubt_on_the_vote_of_a_later_boot(string agent, string boot, bool counts)
    {
        NodeDriver driver = Ordered(agent);
        driver.Receive(new Ping(new NodeId(2), new NodeId(1), new NodeId(2), 1));
        driver.Log.Silent.Clear();
        driver.Log.Lead(driver.Now, driver.Log.Status.Term.Value + 1);
        ulong former = driver.Node.State.FindNode("n2")!.Incarnation.Value;
        NodeJoin join = new() { Node = 3, Name = "n3", Nonce = 999, BootId = "again", FeatureLevel = FeatureLevels.Understood };
        driver.Commit(new Command { NodeLeave = new() { Node = 2, Incarnation = former } });
        driver.Commit(new Command { NodeJoin = new(join) { Node = 2, Name = "n2", BootId = boot } });
        driver.Commit(new Command { NodeJoin = join });

        driver.Run(TimeSpan.FromSeconds(15), () => driver.Hear(2, 3));

        Assert.Equal(boot, driver.Node.State.FindNode("n2")!.BootId);
        Assert.Equal(counts, driver.Log.Configuration.IsVoter(new NodeId(3)));
    }

    /// <summary>n1 is having the silent n2 switched off.</summary>
    private static NodeDriver Ordered(string? agent = null)
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        if (agent is not null)
        {
            FenceDeviceConfig device = new() { Name = "d", Agent = agent, Level = 1, Targets = new() { Names = { "n2" } } };
            driver.Commit(new Command { DeviceConfigure = new() { Device = device, Who = "ann" } });
        }

        TwoNodeTests.Lose(driver);
        driver.Run(driver.Timing.LeaseBound + TimeSpan.FromMilliseconds(50));
        Assert.Equal("n2", Assert.Single(driver.Orders).Target);
        return driver;
    }
}
