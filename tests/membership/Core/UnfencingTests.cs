using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class UnfencingTests
{
    private readonly StateDriver _driver = new();

    public UnfencingTests()
    {
        _driver.AllJoinAtNewestLevel();
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        san.UnfencesAtJoin = true;
        _driver.Put(san);
        _driver.TakeEvents();
    }

    private FenceOperation Operation => _driver.State.Operations.Last();

    [Fact]
    public void An_incarnation_that_was_there_before_the_device_is_unfenced_too() => Assert.True(_driver.Node(3).AwaitsUnfencing);

    [Fact]
    public void A_new_life_holds_nothing_before_it_is_let_in()
    {
        Rejoin();
        Assert.True(_driver.Node(3).AwaitsUnfencing);
        Assert.Equal((FenceKind.On, FencePhase.SwitchingOn, "cluster"), (Operation.Kind, Operation.Phase, Operation.Requester));
        Assert.Contains("has not been unfenced yet by san", _driver.JoinGroup(3, 1).Detail, StringComparison.Ordinal);
        Assert.True(_driver.JoinGroup(2, 2).Accepted);

        _driver.Start(Operation.Id.Value, 1, 3, AttemptAction.SwitchOn);
        _driver.End(Operation.Id.Value, 1, true);

        Assert.Equal(("unfenced", false), (Operation.Result, _driver.Node(3).AwaitsUnfencing));
        Assert.True(_driver.JoinGroup(3, 3).Accepted);
        Assert.Equal(NodeLifeState.Up, _driver.Node(3).State);
    }

    [Fact]
    public void It_is_tried_again_for_as_long_as_it_takes()
    {
        Rejoin();
        for (uint attempt = 1; attempt <= 9; attempt++)
        {
            _driver.Start(Operation.Id.Value, attempt, 1, AttemptAction.SwitchOn);
            _driver.End(Operation.Id.Value, attempt, false, failure: "unreachable");
        }

        Assert.NotEqual(FencePhase.Closed, Operation.Phase);
    }

    [Fact]
    public void Being_let_in_is_no_reason_to_be_stopped()
    {
        Rejoin();

        Assert.Null(_driver.State.OpenOperation(new(3), _driver.Node(3).Incarnation));
        Assert.Equal(Operation, _driver.State.OpenUnfencing(new(3)));
    }

    [Fact]
    public void Who_is_to_be_stopped_is_not_let_in()
    {
        Rejoin();
        ulong unfencing = Operation.Id.Value;
        _driver.Down(3);

        Assert.Equal("superseded", _driver.State.FindOperation(new(unfencing))!.Result);
        Assert.Equal(FenceKind.Reboot, Operation.Kind);
    }

    [Fact]
    public void An_attempt_at_work_is_waited_for_and_lets_nobody_in()
    {
        Rejoin();
        FenceOperation unfencing = Operation;
        _driver.Start(unfencing.Id.Value, 1, 1, AttemptAction.SwitchOn);
        _driver.Down(3);
        Assert.NotNull(_driver.State.OpenUnfencing(new(3)));
        Assert.False(_driver.Start(unfencing.Id.Value, 2, 1, AttemptAction.SwitchOn).Accepted);

        _driver.End(unfencing.Id.Value, 1, true);

        Assert.Equal("superseded", unfencing.Result);
        Assert.Null(_driver.State.OpenUnfencing(new(3)));
    }

    [Fact]
    public void Without_the_device_nobody_needs_to_be_let_in()
    {
        Rejoin();
        Assert.True(_driver.RemoveDevice("san").Accepted);

        Assert.False(_driver.Node(3).AwaitsUnfencing);
        Assert.Equal("superseded", Operation.Result);
    }

    [Fact]
    public void An_operator_may_ask_for_it_unless_the_node_is_to_be_stopped()
    {
        Assert.True(_driver.Fence(3, kind: FenceKind.On).Accepted);
        Assert.Equal(FenceKind.On, Operation.Kind);
        _driver.Start(Operation.Id.Value, 1, 1, AttemptAction.SwitchOn);
        _driver.End(Operation.Id.Value, 1, true);
        Assert.Equal("unfenced", Operation.Result);

        _driver.Down(3);
        Assert.Equal(OutcomeCode.Conflict, _driver.Fence(3, kind: FenceKind.On).Code);
    }

    [Fact]
    public void A_machine_that_was_only_cut_off_is_let_in_again_once_it_has_booted_anew()
    {
        _driver.JoinGroup(3, 7, Evidence.FabricCut);
        _driver.JoinGroup(2, 8, Evidence.FabricCut);
        _driver.Down(3);
        ulong operation = Assert.Single(_driver.State.OpenOperations).Id.Value;
        _driver.Start(operation, 1, 1);
        _driver.End(operation, 1, true, Evidence.FabricCut);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(3).State);

        CommandOutcome outcome = _driver.Join(3, nonce: 30, boot: "b1");

        Assert.Equal(OutcomeCode.NotProvenStopped, outcome.Code);
        Assert.Contains("only cut off", outcome.Detail, StringComparison.Ordinal);
        Assert.True(_driver.Join(3, nonce: 31, boot: "b2").Accepted);
    }

    [Fact]
    public void The_flag_survives_in_a_saved_state()
    {
        Rejoin();

        Assert.True(_driver.Copy().FindNode("n3")!.AwaitsUnfencing);
    }

    private void Rejoin()
    {
        Assert.True(_driver.Join(3, nonce: 30, boot: "b2").Accepted);
        Assert.Equal((NodeLifeState.Up, "b2"), (_driver.Node(3).State, _driver.Node(3).BootId));
    }
}
