using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A lock space has cost node 2, has not recovered, and now wants node 3 fenced.</summary>
public sealed class HeldFenceTests
{
    private readonly StateDriver _driver = new();
    private readonly ulong _member;
    private readonly FenceOperation _held;

    public HeldFenceTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.JoinGroup(2, 22);
        _driver.JoinGroup(2, 23, group: "other");
        _member = _driver.JoinGroup(3, 33).Id;
        _driver.Request(2, FenceCause.LateMember);
        _driver.Reboot(2);
        _driver.TakeEvents();
        _driver.Request(3, FenceCause.LateMember);
        _held = Assert.Single(_driver.State.DeferredOperations);
    }

    [Fact]
    public void It_is_shown_once_has_no_effect_and_is_kept_in_a_snapshot()
    {
        ulong id = _driver.Request(3, FenceCause.LateMember).Id;

        Assert.Equal($"opened f{id} n3 off, held f{id} repeat", string.Join(", ", _driver.TakeEvents()));
        Assert.Null(_driver.State.OpenOperation(_held.Node, _held.Incarnation));
        ClusterState copy = _driver.Copy();
        Assert.Equal((0, 1), (copy.OpenOperations.Count, copy.DeferredOperations.Count));
        Assert.Equal(_driver.State.Save(), copy.Save());
    }

    [Fact]
    public void It_ends_with_its_cause_and_a_lock_space_that_has_worked_may_fence_again()
    {
        _driver.Ack(_driver.State.FindGroup("locks")!.Generation.Value, _member);
        Assert.Equal("superseded", _held.Result);

        _driver.JoinGroup(1, 11);
        _driver.Request(3, FenceCause.LateMember);

        Assert.Single(_driver.State.OpenOperations);
    }

    [Fact]
    public void Another_lock_space_with_the_same_fault_costs_no_machine_either()
    {
        _driver.JoinGroup(1, 11, group: "other");

        _driver.Request(1, FenceCause.LateMember, "other");

        Assert.Equal(2, _driver.State.DeferredOperations.Count(each => each.Hold == HoldCause.Repeat));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_operator_lets_it_go_on_unless_that_costs_the_quorum(bool hasVotes)
    {
        if (!hasVotes)
        {
            _driver.Leave(1);
        }

        Assert.Equal(hasVotes, _driver.Override(_held.Id.Value).Accepted);

        Assert.Equal(hasVotes ? _held : null, _driver.State.OpenOperation(_held.Node, _held.Incarnation));
    }

    [Fact]
    public void The_node_is_fenced_once_it_falls_silent()
    {
        _driver.Down(3);

        Assert.Empty(_driver.State.DeferredOperations);
        Assert.True(_driver.Start(Assert.Single(_driver.State.OpenOperations).Id.Value, 1, 1).Accepted);
    }

    [Fact]
    public void The_hold_for_a_late_holder_lasts_while_it_is_requested()
    {
        ReplicatedFencing fencing = new();
        fencing.Driver.Commit(new Command { NodeConfigure = new() { Node = 3, Who = "ann", Maintenance = true } });
        for (int round = 0; round < 4; round++)
        {
            fencing.Driver.Commit(StateDriver.RequestOf(3, FenceCause.LateHolder, ""));
            fencing.Run(5);
        }

        Assert.Equal(HoldCause.Maintenance, Assert.Single(fencing.State.Operations).Hold);
        fencing.Run(11);

        Assert.Equal("superseded", fencing.Operation.Result);
        Assert.All(fencing.State.Nodes, node => Assert.Equal(NodeLifeState.Up, node.State));
    }

    [Fact]
    public void Below_its_feature_level_no_late_member_is_counted_or_held()
    {
        StateDriver driver = new();
        driver.AllJoin();
        Assert.True(driver.Apply(new Command { FeatureRaise = new() { Level = FeatureLevels.Tolerance } }).Accepted);
        driver.JoinGroup(2, 22);
        driver.JoinGroup(3, 33);
        driver.Request(2, FenceCause.LateMember);
        driver.Reboot(2);

        driver.Request(3, FenceCause.LateMember);

        Assert.Equal(FenceCause.Unspecified, Assert.Single(driver.State.OpenOperations).NamedCause);
        Assert.Empty(driver.State.FencesInWindow);
    }
}
