using Cluster.Membership.Protocol;
using static Cluster.Membership.Protocol.ReleaseStepKind;

namespace Cluster.Membership.Tests;

public sealed class ReleaseRulesTests
{
    private readonly StateDriver _driver = new();

    public ReleaseRulesTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.Apply(new Command { WorkloadDeclare = new() { Node = 3, Incarnation = _driver.Life(3), HasWorkload = true } });
    }

    private ClusterState State => _driver.State;

    [Theory]
    [InlineData(3u, Evidence.ObservedOff, true)]
    [InlineData(3u, Evidence.SelfFenced, true)]
    [InlineData(3u, Evidence.FabricCut, false)]
    [InlineData(3u, Evidence.None, false)]
    [InlineData(2u, Evidence.ObservedOff, false)]
    public void Only_a_stopped_machine_with_a_workload_is_released(uint node, Evidence evidence, bool isOwed) =>
        Assert.Equal(isOwed, Fence(evidence, node).Release is { IsOwed: true, BootId: "b1" });

    [Theory]
    [InlineData("b1")]
    [InlineData("b2")]
    public void A_node_that_returns_unfenced_is_not_released(string boot)
    {
        _driver.Down(3);

        Assert.True(_driver.Join(3, nonce: 9, boot).Accepted);
        Assert.Null(Assert.Single(State.Operations).Release);
    }

    [Fact]
    public void Locks_do_not_wait()
    {
        _driver.JoinGroup(1, 1);
        _driver.JoinGroup(3, 3);

        Assert.True(Fence().Release!.IsOwed);
        Assert.Equal(GroupPhase.Starting, State.FindGroup("locks")!.Phase);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_confirmation_releases_with_or_without_an_open_operation(bool isMaintained)
    {
        _driver.Configure(new NodeConfigure { Node = 3, Maintenance = isMaintained });
        _driver.Down(3);
        Assert.Empty(State.Releases);

        _driver.Confirm(3);

        Assert.True(Assert.Single(State.Operations) is { Result: "confirmed", Release.IsOwed: true });
    }

    [Theory]
    [InlineData(Evidence.ConfirmedByHuman, FencePhase.Closed)]
    [InlineData(Evidence.ObservedOff, FencePhase.SeekingEvidence)]
    public void A_confirmed_suspect_is_released_once_it_is_down(Evidence demanded, FencePhase phase)
    {
        _driver.JoinGroup(3, 3, demanded);
        _driver.Apply(new Command { NodeSuspect = new() { Node = 3, Incarnation = _driver.Life(3) } });
        _driver.Confirm(3);
        Assert.Empty(State.Releases);

        _driver.Down(3);

        Assert.Equal(phase, Assert.Single(State.Releases).Phase);
    }

    [Fact]
    public void A_node_that_has_left_is_released_only_by_a_confirmation_and_once()
    {
        _driver.Leave(3);
        Assert.Empty(State.Releases);

        Assert.Equal(_driver.Confirm(3).Id, _driver.Confirm(3).Id);
        Assert.True(Assert.Single(State.Releases).Release!.IsOwed);
    }

    [Theory]
    [InlineData(NodeLabels.Replacing, 0u, false, NodeLifeState.Down)]
    [InlineData(NodeLabels.Replacing, 1u, false, NodeLifeState.Left)]
    [InlineData(NodeLabels.Replacing, 0u, true, NodeLifeState.Left)]
    [InlineData("other", 0u, false, NodeLifeState.Left)]
    public void A_node_that_has_left_is_fenced_only_between_two_pods(string label, uint age, bool drains, NodeLifeState after)
    {
        Command missing = AnnouncePod(label, age, drains);
        _driver.Leave(3);

        _driver.Apply(missing);

        Assert.Equal(after, State.FindNode("n3")!.State);
        Assert.Equal(after == NodeLifeState.Down, State.OpenOperations.Any(each => !each.IsAskedFor));
        Assert.Empty(State.Releases);
    }

    [Fact]
    public void A_missing_pod_is_an_incarnation_of_its_own_whose_boot_is_released()
    {
        Command missing = AnnouncePod();
        _driver.Leave(3);
        _driver.TakeEvents();

        _driver.Apply(missing);

        ulong next = _driver.Life(3);
        Assert.True(next > missing.NodeDown.Incarnation);
        Assert.Equal([$"up n3 i{next}", $"down n3 i{next}"], _driver.TakeEvents().Take(2));
        Assert.False(_driver.Apply(missing).Accepted);
        _driver.Confirm(3);
        Assert.True(Assert.Single(State.Releases).Release is { IsOwed: true, BootId: "b1" });
    }

    [Fact]
    public void A_pod_is_not_missing_while_its_node_is_up_or_after_a_confirmation_or_by_a_late_verdict()
    {
        Command missing = AnnouncePod();
        Assert.False(_driver.Apply(missing).Accepted);

        _driver.Leave(3);
        Assert.False(_driver.Down(3).Accepted);

        _driver.Confirm(3);
        Assert.False(_driver.Apply(missing).Accepted);
    }

    [Fact]
    public void A_confirmation_releases_nothing_while_the_kubelet_answers()
    {
        _driver.Down(3);
        FenceOperation operation = State.Operations.Last();
        _driver.Apply(new Command { FenceHold = new() { Operation = operation.Id.Value, Cause = HoldCause.Kubelet } });

        Assert.True(_driver.Confirm(3).Accepted);
        Assert.Equal([Owed, Refused], Steps(operation));
    }

    [Fact]
    public void A_confirmation_after_a_fabric_cut_releases()
    {
        PowerOn(Fence(Evidence.FabricCut));
        _driver.Confirm(3);

        Assert.Equal(Evidence.ConfirmedByHuman, Assert.Single(State.Releases).Release!.Evidence);
    }

    [Theory]
    [InlineData("b1", Refused)]
    [InlineData("b2", Skipped)]
    public void A_machine_that_is_heard_again_is_no_longer_released(string boot, ReleaseStepKind end)
    {
        FenceOperation operation = Fence();
        _driver.Join(3, nonce: 9, boot);

        Assert.Equal([Owed, end], Steps(operation));
        Assert.False(operation.Release!.IsOwed);
    }

    [Fact]
    public void Repeats_add_nothing_and_a_snapshot_has_the_steps_after_the_closing()
    {
        FenceOperation operation = Fence();
        PowerOn(operation);
        Assert.True(Assert.Single(_driver.Copy().Releases).Release!.IsOwed);

        Report(operation, Delayed, Delayed, Untainted, (ReleaseStepKind)99, Tainted, Tainted, PodsDeleted, Refused);

        ClusterState copy = _driver.Copy();
        Assert.Equal([Owed, PoweredOn, Delayed, Tainted, PodsDeleted], Steps(Assert.Single(copy.Releases)));
        Assert.True(copy.FindNode("n3")!.HasWorkload);
    }

    [Fact]
    public void A_second_failure_takes_the_taint_over()
    {
        FenceOperation first = Fence();
        Report(first, PodsDeleted);
        _driver.Join(3, nonce: 9, "b2");
        FenceOperation second = Fence();
        Assert.Equal([first, second], State.Releases);

        Report(second, Tainted);
        Report(first, Untainted);

        Assert.True(Assert.Single(State.Releases).Release is { IsOwed: true, BootId: "b2" });
    }

    [Fact]
    public void The_ledger_keeps_an_operation_until_its_taint_is_removed()
    {
        Settings settings = new() { Limits = new() { OperationsRetained = 100 } };
        Assert.True(_driver.Apply(new Command { SettingsChange = new() { Who = "ann", Settings = settings } }).Accepted);
        FenceOperation operation = Fence();
        Report(operation, PodsDeleted);
        PowerOn(operation);
        for (ulong nonce = 10; nonce < 120; nonce++)
        {
            _driver.Down(2);
            _driver.Join(2, nonce);
        }

        Assert.NotNull(State.FindOperation(operation.Id));
        Report(operation, Untainted);
        _driver.Down(2);
        Assert.Null(State.FindOperation(operation.Id));
    }

    [Fact]
    public void Unfencing_is_refused_while_a_reboot_waits()
    {
        Fence();

        Assert.Equal(OutcomeCode.Conflict, _driver.Fence(3, kind: FenceKind.On).Code);
    }

    [Fact]
    public void Unfencing_is_recorded_as_a_power_on_before_a_device_acts()
    {
        _driver.Down(3);
        _driver.Confirm(3);

        _driver.Start(_driver.Fence(3, kind: FenceKind.On).Id, 1, executor: 1, AttemptAction.SwitchOn);

        Assert.Equal([Owed, PoweredOn], Steps(Assert.Single(State.Releases)));
    }

    [Fact]
    public void A_removal_ends_the_release()
    {
        PowerOn(Fence());

        Assert.True(_driver.Remove(3).Accepted);
        Assert.Empty(State.Releases);
    }

    [Fact]
    public void Evidence_from_before_a_recovery_releases_nothing()
    {
        Fence();
        _driver.Refound(new RefoundingPlan { Founding = Founding.Of(1, 77), Voters = [new(1)], Survivor = new(1), Who = "ann" });

        Assert.Empty(State.Releases);
    }

    private static ReleaseStepKind[] Steps(FenceOperation operation) => [.. operation.Release!.Steps.Select(step => step.Kind)];

    private FenceOperation Fence(Evidence evidence = Evidence.ObservedOff, uint node = 3)
    {
        _driver.Down(node);
        FenceOperation operation = State.Operations.Last();
        _driver.Start(operation.Id.Value, 1, executor: 1);
        Assert.True(_driver.End(operation.Id.Value, 1, true, evidence).Accepted);
        return operation;
    }

    private void PowerOn(FenceOperation operation)
    {
        _driver.Start(operation.Id.Value, 2, executor: 1, AttemptAction.SwitchOn);
        Assert.True(_driver.End(operation.Id.Value, 2, true).Accepted);
    }

    private void Report(FenceOperation operation, params ReleaseStepKind[] steps)
    {
        foreach (ReleaseStepKind step in steps)
        {
            _driver.Apply(new Command { ReleaseReport = new() { Operation = operation.Id.Value, Step = step } });
        }
    }

    /// <returns>The command which says that the pod is missing.</returns>
    private Command AnnouncePod(string label = NodeLabels.Replacing, uint age = 0, bool drains = false)
    {
        ulong incarnation = _driver.Life(3);
        WorkloadDeclare declare = new() { Node = 3, Incarnation = incarnation, HasWorkload = true, Kubelet = "192.0.2.3:1" };
        _driver.Apply(new Command { WorkloadDeclare = declare });
        NodeConfigure change = new() { Node = 3, Who = "ann", Draining = drains, SetLabels = true };
        change.Labels.Add(new Label { Key = label, Value = $"{incarnation - age}" });
        _driver.Apply(new Command { NodeConfigure = change });
        return new Command { NodeDown = new() { Node = 3, Incarnation = incarnation, Reason = "silent", BetweenPods = true } };
    }
}
