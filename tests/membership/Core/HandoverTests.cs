using Cluster.Consensus;

namespace Cluster.Membership.Tests;

/// <summary>A leader that cannot reach a living member hands over to a voter that reaches everybody.</summary>
public class HandoverTests
{
    private static readonly TimeSpan s_long = HandoverSteward.Pause + TimeSpan.FromSeconds(10);

    [Fact]
    public void A_leader_that_alone_is_cut_off_from_a_member_hands_over_to_a_voter_that_reaches_all()
    {
        NodeDriver driver = FiveUp();

        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (prober, _) => prober == 4));

        Assert.Equal([new NodeId(4)], driver.Log.Transfers.Distinct());
        Assert.Equal(NodeLifeState.Up, driver.StateOf(5));
    }

    [Fact]
    public void With_a_long_lease_it_still_hands_over_within_ten_seconds()
    {
        NodeDriver driver = FiveUp(timing: MembershipTiming.Wan with { StartupGrace = TimeSpan.Zero });
        driver.Run(HandoverSteward.Pause, () => Answer(driver, heard: [2, 3, 4, 5], reaches: (_, _) => true));

        driver.Run(TimeSpan.FromSeconds(10), () => Answer(driver, heard: [2, 3], reaches: (prober, _) => prober == 3));

        Assert.Equal([new NodeId(3)], driver.Log.Transfers.Distinct());
    }

    [Fact]
    public void It_does_not_do_so_again_before_it_has_led_for_a_while()
    {
        NodeDriver driver = FiveUp();
        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (_, _) => true));
        int handed = driver.Log.Transfers.Count;
        Assert.NotEqual(0, handed);

        // Somebody led meanwhile; now it leads anew.
        driver.Log.Lead(driver.Now, term: 3);
        driver.Run(HandoverSteward.Pause - TimeSpan.FromSeconds(1), () => Answer(driver, heard: [2, 3, 4], reaches: (_, _) => true));
        Assert.Equal(handed, driver.Log.Transfers.Count);

        driver.Run(TimeSpan.FromSeconds(3), () => Answer(driver, heard: [2, 3, 4], reaches: (_, _) => true));
        Assert.Equal(handed + 1, driver.Log.Transfers.Count);
    }

    [Theory]
    [InlineData(5U, 1)]
    [InlineData(3U, 0)]
    public void A_new_leader_hands_over_sooner_if_lock_managers_wait_for_that_node(uint unreachable, int transfers)
    {
        CutDriver cuts = new();
        NodeDriver driver = cuts.Driver;
        cuts.Join("a", 1, 3, 5);
        cuts.Report([1], [unreachable]);

        driver.Run(TimeSpan.FromSeconds(5), () => Answer(driver, heard: [2, 3, 4], reaches: (_, _) => true));

        Assert.Equal(transfers, driver.Log.Transfers.Count);
    }

    [Fact]
    public void Nobody_is_handed_leadership_who_does_not_reach_every_other_member()
    {
        NodeDriver driver = FiveUp();

        // Each of the voters that reach the cut-off node is cut off from somebody itself.
        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (prober, target) => target == 5 || target != (prober == 2 ? 3u : 2u)));

        Assert.Empty(driver.Log.Transfers);
    }

    [Fact]
    public void Each_voter_is_tried_until_one_reaches_all()
    {
        NodeDriver driver = FiveUp();

        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (prober, target) => target == 5 || prober == 3));

        Assert.Equal([new NodeId(3)], driver.Log.Transfers.Distinct());
    }

    [Fact]
    public void A_learner_is_handed_nothing()
    {
        NodeDriver driver = FiveUp(votersWanted: 3);
        driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3)], learners: [new(4), new(5)]));

        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (prober, _) => prober == 4));

        Assert.Empty(driver.Log.Transfers);
    }

    [Fact]
    public void A_cut_that_heals_soon_moves_nobody()
    {
        NodeDriver driver = FiveUp();
        driver.Run(HandoverSteward.Pause, () => Answer(driver, heard: [2, 3, 4, 5], reaches: (_, _) => true));

        for (int i = 0; i < 5; i++)
        {
            driver.Run(2 * driver.Timing.LeaseBound, () => Answer(driver, heard: [2, 3, 4], reaches: (_, _) => true));
            driver.Run(driver.Timing.Lease, () => Answer(driver, heard: [2, 3, 4, 5], reaches: (_, _) => true));
        }

        Assert.Empty(driver.Log.Transfers);
    }

    [Fact]
    public void A_node_that_nobody_reaches_is_declared_down_and_moves_nobody()
    {
        NodeDriver driver = FiveUp();

        driver.Run(s_long, () => Answer(driver, heard: [2, 3, 4], reaches: (_, target) => target != 5));

        Assert.NotEqual(NodeLifeState.Up, driver.StateOf(5));
        Assert.Empty(driver.Log.Transfers);
    }

    private static NodeDriver FiveUp(int votersWanted = 5, MembershipTiming? timing = null)
    {
        NodeDriver driver = new(timing, quorum: new QuorumPolicy { VotersWanted = votersWanted });
        driver.Run(TimeSpan.FromMilliseconds(20));
        driver.Join(2);
        driver.Join(3);
        driver.Raise();
        foreach (uint node in new uint[] { 4, 5 })
        {
            Protocol.NodeAdd add = new() { Node = node, Name = $"n{node}", Who = "ada" };
            add.Addresses.Add($"10.0.0.{node}:7100");
            driver.Commit(new Protocol.Command { RequiredLevel = FeatureLevels.Membership, NodeAdd = add });
            driver.Join(node);
        }

        driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3), new(4), new(5)]));
        driver.Settle();
        return driver;
    }

    /// <summary>What happens in one step: who asks this leader for a lease, and what comes of the probes it has sent.</summary>
    private static void Answer(NodeDriver driver, uint[] heard, Func<uint, uint, bool> reaches)
    {
        driver.Hear(heard);
        ProbeRequest[] probes = [.. driver.Sent.OfType<ProbeRequest>()];
        driver.Sent.Clear();
        foreach (ProbeRequest probe in probes)
        {
            if (heard.Contains(probe.To.Value) && reaches(probe.To.Value, probe.Target.Value))
            {
                driver.Receive(new ProbeAnswer(probe.To, new(1), probe.Target, probe.Probe, driver.Node.State.FindNode(probe.Target)!.Incarnation));
            }
        }
    }
}
