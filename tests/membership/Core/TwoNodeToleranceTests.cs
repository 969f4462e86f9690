using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Both of two nodes, with a tolerance. Node 1 goes first unless the test chooses otherwise.</summary>
public sealed class TwoNodeToleranceTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void A_silence_within_the_tolerance_is_only_a_near_miss(int node, bool cuts)
    {
        var rig = new FencingRig();
        rig.Disturb(rig[node], 6, cuts);
        SilentPeer awaited = rig[3 - node].Node.SilentPeer(rig.Cluster.Now)!.Value;
        Assert.Equal((rig[node].Id, node == 2 ? 6 : 54), (awaited.Node, (int)awaited.Allowed!.Value.TotalSeconds));
        rig.Run(3);

        Assert.Empty(rig.Orders);
        Assert.All(rig.Cluster.Machines, each => Assert.True(each.Node.LeaseDeadline > rig.Cluster.Now));
        NodeRecord silent = Assert.Single(rig[1].Node.State.Nodes, each => each.NearMisses.Count > 0);
        NearMiss miss = Assert.Single(silent.NearMisses);
        Assert.Equal((cuts ? SilenceCause.Network : SilenceCause.Pause, true), (miss.Cause, cuts || silent.Id == rig[node].Id));
        Assert.InRange(miss.SilentMs, 5_900, 6_200);
    }

    [Theory]
    [InlineData(ToleranceMutations.None)]
    [InlineData(ToleranceMutations.RushSilentPeer)]
    [InlineData(ToleranceMutations.BlamePeerForOwnStall)]
    public void A_pause_of_its_own_is_not_added_to_that_of_the_peer(ToleranceMutations mutations)
    {
        var rig = new FencingRig(mutations: mutations);
        rig.Disturb(rig[1], 5);
        rig[2].IsRunning = false;
        rig.Disturb(rig[1], 0.1);
        rig.Disturb(rig[2], 5);
        rig.Run(2);

        Assert.Equal(mutations == ToleranceMutations.None, rig.Orders.Count == 0);
    }

    [Theory]
    [InlineData(0, 6.2)]
    [InlineData(0.5, 6.7)]
    [InlineData(4, 14.2)]
    public void Beside_a_released_peer_a_pause_does_not_bring_the_turns_together(double pause, double first)
    {
        var rig = new FencingRig(level: FeatureLevels.Rollback);
        rig[2].IsCutOff = true;
        rig.Run(1);
        rig.Disturb(rig[1], pause);
        rig.Run(15);

        Assert.Equal(first, rig.FirstOrderOf(1), 0.15);
        Assert.Equal(10.2, rig.FirstOrderOf(2), 0.15);
    }

    [Theory]
    [InlineData(ToleranceMutations.None)]
    [InlineData(ToleranceMutations.AssumePeerAgrees)]
    public void Beside_a_released_peer_the_turns_stay_apart_in_a_change_of_the_tolerance(ToleranceMutations mutations)
    {
        List<double> gaps = [];
        foreach ((uint favoured, int tolerance) in new[] { (1U, 10), (2U, 10), (1U, 2), (2U, 2), (1U, 0), (2U, 0) })
        {
            for (int steps = 0; steps < 8; steps++)
            {
                var rig = new FencingRig(favoured: favoured, mutations: mutations, level: FeatureLevels.Rollback);
                rig.SubmitTolerance(tolerance);
                rig.Run(0.01 * steps);
                rig.Disturb(rig[2], 30, cuts: true);
                gaps.Add(Math.Abs(rig.FirstOrderOf(1) - rig.FirstOrderOf(2)));
            }
        }

        Assert.Equal(mutations == ToleranceMutations.None, gaps.Min() > 3.8);
    }

    [Fact]
    public void A_peer_in_maintenance_is_waited_for()
    {
        // It keeps its vote, because n1 is drained.
        var rig = new FencingRig();
        rig.Submit(new Command { NodeConfigure = new() { Node = 1, Draining = true, Who = "ann" } });
        rig.Submit(new Command { NodeConfigure = new() { Node = 2, Maintenance = true, Who = "ann" } });
        rig.Run(1);
        rig.Disturb(rig[2], 60);

        Assert.Empty(rig.Orders);
        Assert.Null(rig[1].Node.SilentPeer(rig.Cluster.Now)!.Value.Allowed);
        Assert.Contains("in maintenance", rig[1].Node.StandoffState(rig.Cluster.Now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, 0.3, ToleranceMutations.None, true)]
    [InlineData(2, 0.3, ToleranceMutations.None, true)]
    [InlineData(2, 3, ToleranceMutations.None, false)]
    [InlineData(2, 0.3, ToleranceMutations.TolerateFlapping, false)]
    public void A_peer_that_is_mostly_silent_is_fenced(int node, double runs, ToleranceMutations mutations, bool isFenced)
    {
        var rig = new FencingRig(mutations: mutations);
        while (rig.Now < 90)
        {
            rig.Disturb(rig[node], 3);
            rig.Run(runs);
        }

        Assert.Equal(isFenced, rig.Orders.Count > 0);
        Assert.All(rig.Orders, each => Assert.True(each.By != rig[node] && each.At > 24));
    }

    [Theory]
    [InlineData(5.5, 1, 1, false)]
    [InlineData(9, 1, 1, true)]
    [InlineData(3, 3, 14, false)]
    [InlineData(3, 0.3, 14, true)]
    public void Two_nodes_and_three_tolerate_the_same_silences(double silent, double runs, int rounds, bool isTooMuch)
    {
        for (int size = 2; size <= 3; size++)
        {
            var rig = new FencingRig(size);
            int node = size == 2 || rig.Cluster.Leader != rig[2] ? 2 : 3;
            for (int round = 0; round < rounds && !IsGivenUp(); round++)
            {
                rig.Disturb(rig[node], silent);
                rig.Run(runs);
            }

            Assert.Equal((size, isTooMuch), (size, IsGivenUp()));

            bool IsGivenUp() => rig.Orders.Count > 0 || rig[1].Node.State.Operations.Count > 0;
        }
    }

    [Fact]
    public void Over_a_flapping_link_the_two_never_act_in_the_same_silence()
    {
        var rig = new FencingRig();
        List<int> actors = [];
        while (rig.Now < 150)
        {
            rig.Disturb(rig[2], 5, cuts: true);
            rig.Run(0.3);
            actors.Add(rig.Orders.DistinctBy(each => each.By).Count());
            rig.Orders.Clear();
        }

        Assert.Equal(1, actors.Max());
    }

    [Fact]
    public void A_peer_that_answers_nothing_but_pings_is_fenced()
    {
        var rig = new FencingRig();
        rig.Cluster.Drops = (_, _, _) => true;
        rig.Disturb(rig[2], 2);
        rig.Run(60);

        Assert.NotEmpty(rig.Orders);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_earned_off_ends_the_tolerance_and_the_turn(bool isEarned)
    {
        DeviceKey device = new("pdu", IsOfFile: true, 0xA1);
        var rig = new FencingRig(favoured: 2);
        ClusterNode survivor = rig[1].Node;
        if (isEarned)
        {
            survivor.DeviceSeenOn(survivor.BeginReading(device, "n2")!, rig.Cluster.Now);
        }

        rig.Run(1);
        rig.Disturb(rig[2], 0.85);
        ulong question = rig.Questions.Single(each => each.Level == 2).Id;
        survivor.PowerAnswered(question, [new DeviceAnswer(device, DeviceReading.Off)], rig.Cluster.Now);
        rig.Disturb(rig[2], 55);

        Assert.Equal(isEarned ? 1.9 : 55.3, rig.FirstOrderOf(1), 0.2);
        Assert.Equal(isEarned ? 2 : 1, rig.Orders[0].Order.Level);
    }
}
