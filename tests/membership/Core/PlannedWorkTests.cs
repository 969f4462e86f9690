using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Each rule for planned work holds on whole nodes, and fails with its mutant.</summary>
public sealed class PlannedWorkTests
{
    [Theory]
    [InlineData(5, false)]
    [InlineData(25, true)]
    public void One_of_two_nodes_is_confirmed_only_after_its_restart_grace(int silence, bool isTaken)
    {
        var rig = new FencingRig();
        rig[2].Node.PrepareRestart(TimeSpan.FromSeconds(15), rig.Cluster.Now);
        rig.Run(2);
        rig.Disturb(rig[2], silence);

        Assert.Equal(isTaken, rig[1].Node.ConfirmPeer(rig[2].Id, Incarnation.None, "ann", "", rig.Cluster.Now) == "");
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.TakeRebootingVote)]
    public void A_drained_node_that_has_left_can_still_make_a_majority(RestartMutations mutant)
    {
        var rig = new FencingRig(3, work: mutant);
        Configure(rig, new() { Node = 3, Draining = true });
        Leave(rig, 3);
        rig.Disturb(rig[2], 5);

        Assert.Equal(mutant == RestartMutations.None, HasLease(rig, 1));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.KeepMaintainedVote)]
    public void The_silence_of_a_node_in_maintenance_does_not_stop_its_peer(RestartMutations mutant)
    {
        var rig = new FencingRig(2, work: mutant);
        Configure(rig, new() { Node = 2, Maintenance = true });
        rig.Disturb(rig[2], 30);

        Assert.Equal(mutant == RestartMutations.None, HasLease(rig, 1));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.FenceFromMaintenance)]
    public void A_voter_in_maintenance_spares_its_peer(RestartMutations mutant)
    {
        var rig = new FencingRig(2, work: mutant);
        Configure(rig, new() { Node = 1, Draining = true });
        Configure(rig, new() { Node = 2, Maintenance = true });
        rig.Disturb(rig[2], 60, cuts: true);

        Assert.Equal(mutant == RestartMutations.None, rig.Orders.Count == 0);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.DrainedGoesFirst)]
    public void The_working_node_wins_against_a_favoured_one_that_is_drained(RestartMutations mutant)
    {
        var rig = new FencingRig(2, work: mutant);
        Configure(rig, new() { Node = 1, Draining = true });
        rig.Disturb(rig[1], 60, cuts: true);

        Assert.Equal(mutant == RestartMutations.None, rig.FirstOrderOf(2) < rig.FirstOrderOf(1));
    }

    [Fact]
    public void The_node_with_the_only_current_copy_of_a_disk_wins_against_a_favoured_one()
    {
        var rig = new FencingRig(2);
        Label mark = new() { Key = NodeLabels.SoleCopyPrefix + "r0", Value = "now" };
        Configure(rig, new() { Node = 2, SetLabels = true, Labels = { mark } });
        rig.Disturb(rig[1], 60, cuts: true);

        Assert.True(rig.FirstOrderOf(2) < rig.FirstOrderOf(1));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.RestartTogether)]
    public void Of_three_daemons_that_ask_at_once_only_one_may_restart(RestartMutations mutant)
    {
        var rig = new FencingRig(3, work: mutant, watchdogs: false);
        for (int node = 1; node <= 3; node++)
        {
            rig[node].Node.PrepareRestart(TimeSpan.FromSeconds(15), rig.Cluster.Now);
        }

        rig.Run(2);

        Assert.Equal(mutant == RestartMutations.None, rig[1].Node.State.Nodes.Count(each => each.IsRestarting) == 1);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(RestartMutations.None)]
    [InlineData(RestartMutations.IgnoreLatecomer)]
    public void A_shutdown_reaches_a_node_that_joins(RestartMutations mutant)
    {
        var rig = new FencingRig(3, work: mutant);
        rig.Submit(new Command { ClusterShutdown = new() { Who = "ann" } });
        rig.Run(1);
        Leave(rig, 3);
        rig.Submit(new Command { NodeJoin = new() { Node = 3, Name = "n3", Nonce = 999, FeatureLevel = FeatureLevels.Rules } });
        rig.Run(0.3);

        Assert.Equal(mutant == RestartMutations.None, rig[1].Node.State.FindNode("n3")!.IsShuttingDown);
    }

    private static bool HasLease(FencingRig rig, int node) => rig[node].Node.LeaseDeadline > rig.Cluster.Now;

    private static void Configure(FencingRig rig, NodeConfigure change)
    {
        change.Who = "ann";
        rig.Submit(new Command { NodeConfigure = change });
        rig.Run(3);
    }

    private static void Leave(FencingRig rig, int node)
    {
        rig.Submit(new Command { NodeLeave = new() { Node = (uint)node, Incarnation = rig[node].Node.Incarnation.Value } });
        rig.Run(3);
    }
}
