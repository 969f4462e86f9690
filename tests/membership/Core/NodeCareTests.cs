using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Maintenance, arbiters, and a farewell for good.</summary>
public sealed class NodeCareTests
{
    private readonly StateDriver _driver = new StateDriver().AtMembershipLevel();

    public NodeCareTests() => _driver.AllJoin();

    [Fact]
    public void A_node_in_maintenance_that_goes_down_stops_its_groups_but_is_not_switched_off()
    {
        _driver.JoinGroup(1, 1);
        _driver.JoinGroup(2, 2);
        Maintain(2, true);
        _driver.TakeEvents();

        _driver.Down(2);

        Assert.Equal(["down n2 i3", "stop g2 [6]"], _driver.TakeEvents());
        Assert.Empty(_driver.State.OpenOperations);
        Assert.Contains(
            "n2 is in maintenance, so the cluster does not fence it automatically: fence it, confirm that it is stopped, or end its maintenance",
            Assert.Single(GroupWaits.Of(_driver.State.FindGroup("locks")!, _driver.State)).Text,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("confirm")]
    [InlineData("fence")]
    [InlineData("end")]
    public void An_operator_has_three_ways_out(string way)
    {
        Maintain(2, true);
        _driver.Down(2);
        _driver.TakeEvents();

        CommandOutcome outcome = way switch
        {
            "confirm" => _driver.Confirm(2),
            "fence" => _driver.Fence(2),
            _ => Maintain(2, false),
        };

        Assert.True(outcome.Accepted);
        Assert.Equal(way == "confirm" ? "fenced n2 confirmed-by-human" : way == "fence" ? "opened f7 n2 off" : "opened f7 n2 reboot", _driver.TakeEvents()[^1]);
    }

    [Theory]
    [InlineData("fence")]
    [InlineData("end")]
    public void Where_a_group_demands_more_than_a_humans_word_two_ways_out_are_left(string way)
    {
        _driver.JoinGroup(1, 1, Evidence.ObservedOff);
        _driver.JoinGroup(2, 2, Evidence.ObservedOff);
        Maintain(2, true);
        _driver.Down(2);
        _driver.Confirm(2);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(2, nonce: 9, boot: "b2").Code);

        CommandOutcome outcome = way == "fence" ? _driver.Fence(2) : Maintain(2, false);

        Assert.True(outcome.Accepted);
        ulong operation = Assert.Single(_driver.State.OpenOperations).Id.Value;
        Assert.True(_driver.Start(operation, 1, executor: 1).Accepted);
        _driver.TakeEvents();
        _driver.End(operation, 1, true, Evidence.ObservedOff);
        Assert.Contains("fenced n2 observed-off", _driver.TakeEvents());
        Assert.True(_driver.Join(2, nonce: 9, boot: "b2").Accepted);
    }

    [Fact]
    public void A_way_out_that_is_not_enough_for_a_group_is_not_named()
    {
        _driver.JoinGroup(2, 2, Evidence.ObservedOff);
        Maintain(2, true);
        _driver.Down(2);
        Assert.Contains("automatically: fence it, or end its maintenance)", WhatTheGroupWaitsFor(), StringComparison.Ordinal);

        _driver.Confirm(2);
        Assert.Contains("automatically: fence it, or end its maintenance)", WhatTheGroupWaitsFor(), StringComparison.Ordinal);
    }

    [Fact]
    public void When_the_maintenance_ends_of_a_node_that_a_humans_word_proved_stopped_nothing_is_left_to_do()
    {
        _driver.JoinGroup(2, 2);
        Maintain(2, true);
        _driver.Down(2);
        _driver.Confirm(2);

        Maintain(2, false);

        Assert.Empty(_driver.State.Operations);
        Assert.Equal(OutcomeCode.WrongState, _driver.Fence(2).Code);
    }

    [Fact]
    public void Maintenance_that_begins_when_the_node_is_down_changes_nothing_of_what_is_under_way()
    {
        _driver.Down(2);
        Maintain(2, true);
        Maintain(2, false);

        Assert.Single(_driver.State.Operations);
    }

    [Fact]
    public void A_node_in_maintenance_may_come_back_by_itself()
    {
        Maintain(2, true);
        _driver.Down(2);

        Assert.True(_driver.Join(2, nonce: 9, boot: "b2").Accepted);
        Assert.True(_driver.Node(2).IsMaintained);
    }

    [Fact]
    public void An_arbiter_that_is_down_needs_no_fence()
    {
        _driver.Add(4, isArbiter: true);
        _driver.Join(4);
        _driver.TakeEvents();

        _driver.Down(4);

        Assert.Equal(["down n4 i6", "fenced n4 lease-expired"], _driver.TakeEvents());
        Assert.Empty(_driver.State.Operations);
        Assert.True(_driver.Remove(4).Accepted);
    }

    [Fact]
    public void An_arbiter_that_an_operator_wants_fenced_is_fenced()
    {
        _driver.Add(4, isArbiter: true);
        _driver.Join(4);
        _driver.Fence(4);

        _driver.Down(4);

        Assert.Equal(NodeLifeState.Down, _driver.Node(4).State);
        Assert.Single(_driver.State.OpenOperations);
    }

    [Fact]
    public void A_node_becomes_an_arbiter_only_when_it_can_have_nothing_to_hold()
    {
        _driver.JoinGroup(2, 1);
        CommandOutcome early = _driver.Configure(new NodeConfigure { Node = 2, Arbiter = true });
        Assert.Equal(OutcomeCode.WrongState, early.Code);
        Assert.Contains("is in group locks; drain it first", early.Detail, StringComparison.Ordinal);

        _driver.Down(2);
        CommandOutcome down = _driver.Configure(new NodeConfigure { Node = 2, Arbiter = true });
        Assert.Equal(OutcomeCode.WrongState, down.Code);
        Assert.False(_driver.Node(2).IsArbiter);

        Assert.True(_driver.Configure(new NodeConfigure { Node = 3, Arbiter = true }).Accepted);
        Assert.Equal(OutcomeCode.WrongState, _driver.JoinGroup(3, 2).Code);
        Assert.True(_driver.Configure(new NodeConfigure { Node = 3, Arbiter = false }).Accepted);
        Assert.True(_driver.JoinGroup(3, 2).Accepted);
    }

    [Fact]
    public void Nobody_waits_for_an_earlier_life_of_a_node_that_becomes_an_arbiter()
    {
        _driver.JoinGroup(2, 1, Evidence.ObservedOff);
        _driver.Down(2);
        _driver.Confirm(2);

        // Its group demands more than a human's word, so it still waits for proof about the node.
        Assert.Equal(OutcomeCode.WrongState, _driver.Configure(new NodeConfigure { Node = 2, Arbiter = true }).Code);
    }

    [Fact]
    public void Founders_that_the_leader_is_configured_with_as_arbiters_are_arbiters_before_the_first_settings()
    {
        NodeDriver driver = new(arbiters: [new(3)]);
        driver.Run(TimeSpan.FromMilliseconds(20));
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromMilliseconds(50), () => driver.Hear(2, 3));

        Assert.Equal([false, false, true], driver.Node.State.Nodes.Select(node => node.IsArbiter));
        Assert.Equal(1UL, driver.Node.State.Settings.Version);
        Assert.Equal("configuration of n1", driver.Proposed.Last(command => command.NodeConfigure is not null).NodeConfigure.Who);

        // From then on the file says nothing: an operator's change stays.
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 3, Arbiter = false, Who = "ann" } });
        driver.Run(TimeSpan.FromSeconds(3), () => driver.Hear(2, 3));
        Assert.False(driver.Node.State.FindNode(new NodeId(3))!.IsArbiter);
    }

    [Fact]
    public void A_founder_that_holds_something_by_then_keeps_no_settings_waiting()
    {
        // A leader of an earlier release lets groups be joined before there are settings.
        NodeDriver driver = new(leads: false, arbiters: [new(3)]);
        Incarnation three = driver.Join(3);
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "locks", Node = 3, Incarnation = three.Value, Nonce = 1, Endpoint = "h:1", RequiredEvidence = Evidence.ConfirmedByHuman, ProcessId = 5 },
        });
        Assert.Equal(0UL, driver.Node.State.Settings.Version);
        driver.Log.Lead(driver.Now);
        driver.Join(2);
        driver.Run(TimeSpan.FromMilliseconds(50), () => driver.Hear(2, 3));

        Assert.Equal(1UL, driver.Node.State.Settings.Version);
        Assert.False(driver.Node.State.FindNode(new NodeId(3))!.IsArbiter);
    }

    [Fact]
    public void A_drained_node_that_has_left_runs_on_while_the_others_need_its_vote()
    {
        var driver = new NodeDriver();
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.True(driver.Node.MayEnd);
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new NodeConfigure { Node = 1, Draining = true, Who = "ann" } });
        driver.Log.RefusesChanges = "not now";
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = driver.Node.Incarnation.Value } });
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2, 3));
        Assert.True(driver.Node.MayEnd);

        ulong second = driver.Node.State.FindNode("n2")!.Incarnation.Value;
        driver.Commit(new Command { RequiredLevel = 3, NodeConfigure = new() { Node = 2, Draining = true, Who = "ann" } });
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 2, Incarnation = second } });
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2, 3));
        Assert.False(driver.Node.MayEnd);

        driver.Log.RefusesChanges = "";
        driver.Run(TimeSpan.FromSeconds(1.2), () => driver.Hear(2, 3));

        Assert.Equal("voters 3, learners 1 2", driver.Log.Configuration.ToString());
        Assert.True(driver.Node.MayEnd);
    }

    [Fact]
    public void A_daemon_that_only_stops_need_not_wait()
    {
        var driver = new NodeDriver();
        driver.Join(2);
        driver.Join(3);
        driver.Run(TimeSpan.FromSeconds(0.3));
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = driver.Node.Incarnation.Value } });

        Assert.True(driver.Node.MayEnd);
    }

    private string WhatTheGroupWaitsFor() => Assert.Single(GroupWaits.Of(_driver.State.FindGroup("locks")!, _driver.State)).Text;

    private CommandOutcome Maintain(uint node, bool maintenance) => _driver.Configure(new NodeConfigure { Node = node, Maintenance = maintenance });
}
