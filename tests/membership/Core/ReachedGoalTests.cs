using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>An operator asks for what the cluster has already done to node 3.</summary>
public sealed class ReachedGoalTests
{
    private readonly StateDriver _driver = new();

    public ReachedGoalTests() => _driver.AllJoinAtNewestLevel();

    [Fact]
    public void A_fence_of_a_fenced_node_succeeds_with_the_operation_that_fenced_it()
    {
        ulong operation = Reboot();

        CommandOutcome outcome = _driver.Fence(3, kind: FenceKind.Reboot);

        Assert.Equal((true, operation), (outcome.Accepted, outcome.Id));
        Assert.Single(_driver.State.Operations);
    }

    [Fact]
    public void A_node_that_was_switched_on_again_is_not_reported_as_left_off()
    {
        Reboot();

        Assert.Contains("was then ordered to power on", _driver.Fence(3, kind: FenceKind.Off).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_was_cut_off_and_then_unfenced_is_not_reported_as_fenced()
    {
        ulong operation = Prove(Evidence.FabricCut);
        Assert.Equal(operation, _driver.Fence(3).Id);

        Assert.True(_driver.Fence(3, kind: FenceKind.On).Accepted);

        Assert.Contains("was then unfenced", _driver.Fence(3, kind: FenceKind.Reboot).Detail, StringComparison.Ordinal);
        Assert.False(_driver.Fence(3).Accepted);
    }

    [Fact]
    public void A_node_that_has_reset_itself_is_not_reported_as_left_off()
    {
        Prove(Evidence.SelfFenced);

        Assert.Contains("has reset itself", _driver.Fence(3, kind: FenceKind.Off).Detail, StringComparison.Ordinal);
        Assert.True(_driver.Fence(3, kind: FenceKind.Reboot).Accepted);
    }

    [Fact]
    public void Evidence_without_an_operation_gets_one_that_is_closed()
    {
        _driver.Configure(new NodeConfigure { Node = 3, Maintenance = true });
        _driver.Down(3);
        _driver.Confirm(3);

        FenceOperation operation = _driver.State.FindOperation(new OperationId(_driver.Fence(3).Id))!;

        Assert.Equal(("confirmed", Evidence.ConfirmedByHuman), (operation.Result, operation.Evidence));
        Assert.True(_driver.Join(3, nonce: 31, boot: "b2").Accepted);
    }

    [Fact]
    public void A_node_that_has_disproved_its_fence_or_has_left_is_not_reported_as_fenced()
    {
        Reboot();
        Assert.False(_driver.Join(3, nonce: 31).Accepted);
        _driver.Leave(2);

        Assert.Contains("off while it ran", _driver.Fence(3, kind: FenceKind.Reboot).Detail, StringComparison.Ordinal);
        Assert.False(_driver.Fence(2).Accepted);
    }

    [Fact]
    public void A_confirmation_and_an_override_succeed_and_change_nothing()
    {
        ulong operation = Reboot();
        _driver.TakeEvents();

        Assert.True(_driver.Confirm(3).Accepted);
        Assert.True(_driver.Override(operation).Accepted);

        Assert.Empty(_driver.TakeEvents());
        Assert.Equal((Evidence.ObservedOff, ""), (_driver.Node(3).Evidence, _driver.Node(3).ConfirmedBy));
    }

    [Fact]
    public void A_reboot_joins_the_fence_of_a_cluster_that_leaves_failed_nodes_off()
    {
        _driver.Apply(new Command { NodeDown = new() { Node = 3, Incarnation = _driver.Life(3), FenceKind = FenceKind.Off } });

        CommandOutcome outcome = _driver.Fence(3, kind: FenceKind.Reboot);

        FenceOperation operation = Assert.Single(_driver.State.Operations);
        Assert.Equal((true, operation.Id.Value, FenceKind.Reboot), (outcome.Accepted, outcome.Id, operation.Kind));
        Assert.True(_driver.Join(3, nonce: 31, boot: "b2").Accepted);
    }

    [Fact]
    public void A_reboot_does_not_undo_an_operators_request_to_leave_the_node_off()
    {
        _driver.Down(3);
        _driver.Fence(3, kind: FenceKind.Off);

        Assert.True(_driver.Fence(3, kind: FenceKind.Reboot).Accepted);

        Assert.Equal(FenceKind.Off, Assert.Single(_driver.State.Operations).Kind);
    }

    private ulong Prove(Evidence evidence)
    {
        _driver.Apply(new Command { NodeDown = new() { Node = 3, Incarnation = _driver.Life(3), FenceKind = FenceKind.Off } });
        ulong operation = Assert.Single(_driver.State.OpenOperations).Id.Value;
        _driver.Start(operation, 1, executor: 1);
        _driver.End(operation, 1, succeeded: true, evidence);
        Assert.Equal((NodeLifeState.Fenced, evidence), (_driver.Node(3).State, _driver.Node(3).Evidence));
        return operation;
    }

    private ulong Reboot()
    {
        _driver.Put(StateDriver.Device("bmc-3", "n3"));
        _driver.Down(3);
        ulong operation = Assert.Single(_driver.State.OpenOperations).Id.Value;
        FenceAttemptStart start = new()
        {
            Operation = operation,
            Attempt = 1,
            Executor = 1,
            ExecutorIncarnation = _driver.Life(1),
            Level = 1,
            Action = AttemptAction.SwitchOff,
            Devices = { "bmc-3" },
        };
        _driver.Apply(new Command { FenceAttemptStart = start });
        _driver.End(operation, 1, succeeded: true, Evidence.ObservedOff);
        _driver.Start(operation, 2, executor: 1, AttemptAction.SwitchOn);
        _driver.End(operation, 2, succeeded: true);
        Assert.Empty(_driver.State.OpenOperations);
        return operation;
    }
}
