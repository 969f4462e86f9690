using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>One of two daemons stops while the other has failed.</summary>
public sealed class TwoNodeLeaveTests
{
    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.StopWithoutPeer)]
    public void The_leave_waits_for_a_silent_peer_but_not_for_ever(RestartMutations mutant)
    {
        var rig = new FencingRig(work: mutant);
        Assert.False(Waits(rig));

        rig.Disturb(rig[2], 35);
        Assert.Equal(mutant == RestartMutations.None, Waits(rig));

        rig.Disturb(rig[2], 25);
        Assert.False(Waits(rig));
    }

    [Fact]
    public void A_peer_that_fails_between_its_leave_and_its_demotion_is_not_fenced_but_can_be_confirmed()
    {
        var rig = new FencingRig();
        (ClusterNode staying, StallCluster.Machine leaving) = (rig.Cluster.Leader.Node, rig.Cluster.Followers[0]);
        rig.Submit(new Command { NodeLeave = new() { Node = leaving.Id.Value, Incarnation = leaving.Node.Incarnation.Value } });
        rig.RunUntil(() => staying.State.FindNode(leaving.Id)!.State == NodeLifeState.Left);
        leaving.IsRunning = false;
        rig.Run(30);

        Assert.Equal($"n{leaving.Id.Value}", staying.ConfirmablePeer(rig.Cluster.Now));
        Assert.Equal("", staying.ConfirmPeer(leaving.Id, Incarnation.None, "ann", "", rig.Cluster.Now));
        rig.Run(5);

        Assert.True(rig.Cluster.Commits(rig.Cluster.Leader));
        Assert.True(staying.LeaseDeadline > rig.Cluster.Now);
        Assert.Empty(rig.Orders);
    }

    [Theory]
    [InlineData(FeatureLevels.Rollback, 4)]
    [InlineData(FeatureLevels.Rules, 29)]
    public void The_node_that_stays_has_the_first_turn(uint level, double later)
    {
        var rig = new FencingRig(favoured: 1, fenceLevels: 1, level: level);
        Assert.False(Waits(rig));

        rig.Disturb(rig[2], 65, cuts: true);

        Assert.Equal(later, rig.FirstOrderOf(1) - rig.FirstOrderOf(2), 1.0);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None, FeatureLevels.Rollback)]
    [InlineData(RestartMutations.None, FeatureLevels.Rules)]
    [InlineData(RestartMutations.SpeakWhileStopping, FeatureLevels.Rollback)]
    [InlineData(RestartMutations.SpeakWhileStopping, FeatureLevels.Rules)]
    public void A_deaf_node_comes_last_whenever_it_stops(RestartMutations mutant, uint level)
    {
        for (uint favoured = 1; favoured <= 2; favoured++)
        {
            for (double deaf = 0; deaf < 6; deaf += 1.75)
            {
                var rig = new FencingRig(favoured: favoured, work: mutant, fenceLevels: 1, level: level);
                rig.Cluster.IsCut = (_, to) => to == rig[1];
                rig.Run(deaf);
                _ = Waits(rig);
                rig.Run(level < FeatureLevels.Rules ? 25 : 65);

                bool isLast = rig.Orders.Exists(each => each.By == rig[2] && each.At + 2 < rig.FirstOrderOf(1));
                Assert.Equal(mutant == RestartMutations.None, isLast);
            }
        }
    }

    [Theory]
    [InlineData(10, 1, FeatureLevels.Rollback)]
    [InlineData(15, 1, FeatureLevels.Rollback)]
    [InlineData(10, 1, FeatureLevels.Rules)]
    [InlineData(10, 2, FeatureLevels.Rules)]
    public void A_peer_that_hung_before_the_stop_is_fenced_before_the_exit(int delay, int fenceLevels, uint level)
    {
        var rig = new FencingRig(delay: delay, fenceLevels: fenceLevels, level: level);
        rig.Disturb(rig[2], 6);
        while (Waits(rig) && rig.Now < 100)
        {
            rig.Disturb(rig[2], 1);
        }

        Assert.InRange(rig.FirstOrderOf(1), 6, rig.Now - 5);
    }

    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 55)]
    public void A_stopping_node_does_not_abandon_its_own_round_of_levels(int fenceLevels, int delay)
    {
        var rig = new FencingRig(favoured: 2, delay: delay, fenceLevels: fenceLevels);
        rig.Disturb(rig[2], 2);
        while (Waits(rig) && rig.Now < 200)
        {
            rig.Disturb(rig[2], 1);
        }

        Assert.Equal(fenceLevels, rig.Orders.Count);
        Assert.InRange(rig.Now - rig.Orders[^1].At - rig.Orders[^1].Order.Deadline.TotalSeconds, 0, 15);
    }

    [Fact]
    public void Two_that_stop_meet_again_after_a_short_cut()
    {
        var rig = new FencingRig(fenceLevels: 1);
        Assert.All(rig.Cluster.Machines, each => Assert.False(each.Node.WaitsToLeave(rig.Cluster.Now)));

        rig.Disturb(rig[2], 3, cuts: true);
        rig.Run(15);

        Assert.Empty(rig.Orders);
        Assert.True(rig[1].Node.LeaseDeadline > rig.Cluster.Now);
    }

    [Fact]
    public void One_of_three_does_not_wait()
    {
        var rig = new FencingRig(3);
        rig.Disturb(rig[1], 3, cuts: true);

        Assert.False(Waits(rig));
    }

    private static bool Waits(FencingRig rig) => rig[1].Node.WaitsToLeave(rig.Cluster.Now);
}
