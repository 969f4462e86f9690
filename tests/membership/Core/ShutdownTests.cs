using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What the state of three nodes records of a shutdown.</summary>
public sealed class ShutdownTests
{
    private readonly StateDriver _driver = new();

    public ShutdownTests() => _driver.AllJoinAtNewestLevel();

    [Fact]
    public void The_last_node_is_not_fenced_for_being_late_and_no_evidence_is_claimed()
    {
        Leave(1);
        Assert.False(_driver.Node(3).IsStranded);
        Leave(2);
        Assert.True(_driver.Copy().FindNode(new NodeId(3))!.IsStranded);
        Rejoin(1);

        _driver.Down(3);

        Assert.Equal((NodeLifeState.Down, Evidence.None), (_driver.Node(3).State, _driver.Node(3).Evidence));
        Assert.Empty(_driver.State.OpenOperations);
        Rejoin(3);
        Assert.False(_driver.Node(3).IsStranded);
    }

    [Theory]
    [InlineData("joined a group")]
    [InlineData("outlasted the shutdown")]
    [InlineData("crashed during the shutdown")]
    public void A_stranded_node_is_fenced_if_it(string what)
    {
        Leave(1);
        Leave(2);
        if (what != "crashed during the shutdown")
        {
            Rejoin(1);
            Command end = new() { StrandingEnd = new() { Node = 3, Incarnation = _driver.Life(3) } };
            Assert.True((what == "joined a group" ? _driver.JoinGroup(3, 33) : _driver.Apply(end)).Accepted);
        }

        _driver.Down(3);

        Assert.Single(_driver.State.OpenOperations);
        Assert.False(_driver.Node(3).IsStranded);
    }

    [Fact]
    public void An_order_drains_each_node_until_it_leaves_or_reboots_or_the_drain_is_ended()
    {
        Assert.True(Order().Accepted);
        Assert.All(_driver.Copy().Nodes, node => Assert.True(node is { IsShuttingDown: true, IsDraining: true }));

        Leave(1);
        _driver.Down(2);
        Rejoin(2);
        _driver.Configure(new NodeConfigure { Node = 3, Draining = false, Who = "ann" });

        Assert.All(_driver.State.Nodes, node => Assert.True(node is { IsShuttingDown: false, IsDraining: false }));
    }

    [Fact]
    public void An_order_is_refused_while_a_lock_space_waits_for_a_failed_node()
    {
        _driver.JoinGroup(3, 33);
        _driver.Down(3);

        Assert.Contains("lock spaces wait for n3", Order().Detail, StringComparison.Ordinal);
        Assert.False(_driver.Node(1).IsDraining);
        _driver.Confirm(3);
        Assert.True(Order().Accepted);
    }

    [Fact]
    public void Only_a_node_that_has_left_hands_its_vote_over_and_any_join_withdraws_that()
    {
        Command handover = new() { VoteHandover = new() { Node = 2, Incarnation = _driver.Life(2) } };
        Assert.False(_driver.Apply(handover.Clone()).Accepted);
        Leave(1);
        Leave(2);

        _driver.Apply(handover);

        Assert.True(_driver.Copy().FindNode(new NodeId(2))!.HandsVoteOver);
        Rejoin(1);
        Assert.False(_driver.Node(2).HandsVoteOver);
    }

    [Fact]
    public void A_repeated_order_stops_a_latecomer_but_not_a_majority_that_has_started_again()
    {
        Command repeated = new() { ClusterShutdown = new() { Who = ShutdownRules.Repeater } };
        Order();
        Leave(1);
        Leave(2);
        Rejoin(1);
        Assert.True(_driver.Apply(repeated.Clone()).Accepted);
        Assert.True(_driver.Node(1).IsShuttingDown);

        Leave(3);
        Rejoin(2);
        Rejoin(3);

        Assert.Equal(OutcomeCode.Stale, _driver.Apply(repeated).Code);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_daemon_that_received_the_order_passes_it_to_a_node_that_joins(bool hasLeft)
    {
        var rig = new FencingRig(3);
        rig.Submit(new Command { ClusterShutdown = new() { Who = "ann" } });
        rig.Run(1);
        for (int node = hasLeft ? 1 : 3; node <= 3; node++)
        {
            rig.Submit(new Command { NodeLeave = new() { Node = (uint)node, Incarnation = rig[node].Node.Incarnation.Value } });
        }

        rig.Run(1);
        rig.Submit(new Command { NodeJoin = new() { Node = 3, Name = "n3", Nonce = 999, FeatureLevel = FeatureLevels.Rules } });
        rig.Run(0.3);

        Assert.True(rig[1].Node.State.FindNode("n3") is { State: NodeLifeState.Up, IsShuttingDown: true, Nonce: 999 });
    }

    [Fact]
    public void A_node_that_hangs_during_a_shutdown_is_not_powered_on_again()
    {
        var rig = new FencingRig(3);
        rig.Submit(new Command { ClusterShutdown = new() { Who = "ann" } });
        rig.Run(1);

        rig.Disturb(rig[3], 20);

        Assert.Equal(FenceKind.Off, Assert.Single(rig[1].Node.State.OpenOperations).Kind);
    }

    private CommandOutcome Order() => _driver.Apply(new Command { ClusterShutdown = new() { Who = "ann" } });

    private void Leave(uint node)
    {
        NodeLeave leave = new() { Node = node, Incarnation = _driver.Life(node), MarksStranded = true };
        Assert.True(_driver.Apply(new Command { NodeLeave = leave }).Accepted);
    }

    private void Rejoin(uint node)
    {
        NodeJoin join = new() { Node = node, Name = $"n{node}", Nonce = 999, FeatureLevel = FeatureLevels.Understood };
        Assert.True(_driver.Apply(new Command { NodeJoin = join }).Accepted);
    }
}
