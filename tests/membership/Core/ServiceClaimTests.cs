using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What ends a node's claim on a service, and what does not.</summary>
public sealed class ServiceClaimTests
{
    private readonly StateDriver _driver = new();

    public ServiceClaimTests()
    {
        _driver.AllJoinAtNewestLevel();
        Assert.True(Write("first").Accepted);
        Assert.True(Report(1, holds: true).Accepted);
    }

    private SavedService Web => _driver.State.Services.Single();

    [Fact]
    public void One_node_holds_it_until_it_releases_it()
    {
        Assert.Equal(GroupPhase.Ready, _driver.State.FindGroup("service:web")!.Phase);
        Assert.Equal(OutcomeCode.Conflict, Report(2, holds: true).Code);
        Assert.True(Report(2, holds: false).Accepted);
        Assert.Equal(OutcomeCode.Conflict, Report(2, holds: true).Code);

        Assert.True(Report(1, holds: false).Accepted);

        Assert.True(Report(2, holds: true).Accepted);
        Assert.Equal(_driver.State.Save(), _driver.Copy().Save());
    }

    [Fact]
    public void A_delayed_release_does_not_undo_a_later_confirmation()
    {
        Command delayed = ReportOf(1, holds: false);
        Assert.True(Report(1, holds: true).Accepted);

        Assert.Equal(OutcomeCode.Conflict, _driver.Apply(delayed).Code);
        Assert.False(Report(2, holds: true).Accepted);
    }

    [Fact]
    public void Neither_a_leave_nor_a_restarted_daemon_nor_a_verdict_ends_it()
    {
        Assert.Contains("drain the node", _driver.Leave(1).Detail, StringComparison.Ordinal);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(1, nonce: 11).Code);
        _driver.Down(1);
        Assert.Equal(OutcomeCode.Stale, Report(1, holds: false).Code);
        Assert.False(Report(2, holds: true).Accepted);

        Assert.True(_driver.Join(1, nonce: 12, boot: "b2").Accepted);

        Assert.True(Report(2, holds: true).Accepted);
    }

    [Theory]
    [InlineData(Evidence.ObservedOff, true)]
    [InlineData(Evidence.FabricCut, false)]
    public void Only_a_stopped_machine_ends_it(Evidence evidence, bool isEnough)
    {
        _driver.Down(1);
        ulong operation = _driver.State.OpenOperations.Single().Id.Value;
        Assert.True(_driver.Start(operation, 1, 2).Accepted);
        Assert.True(_driver.End(operation, 1, true, evidence).Accepted);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(1).State);

        Assert.Equal(isEnough, Report(2, holds: true).Accepted);
        Assert.True(_driver.Confirm(1).Accepted);
        Assert.Equal(isEnough ? "" : "ann", _driver.Node(1).ConfirmedBy);
        Assert.True(Report(2, holds: true).Accepted);
    }

    [Theory]
    [InlineData(1u, 1)]
    [InlineData(2u, 0)]
    public void Only_its_holder_is_fenced_on_request(uint node, int operations)
    {
        Command report = ReportOf(node, holds: node == 1);
        report.ServiceReport.FenceReason = "service web can't be stopped";

        Assert.True(_driver.Apply(report).Accepted);

        Assert.Equal(operations, _driver.State.OpenOperations.Count);
    }

    [Theory]
    [InlineData("n1", false, 1)]
    [InlineData("n1", true, 0)]
    [InlineData("n2", false, 0)]
    public void No_fence_is_opened_that_cannot_stop_the_holder(string target, bool isFabric, int operations)
    {
        FenceDeviceConfig device = StateDriver.Device("switch", target);
        device.UnfencesAtJoin = isFabric;
        Assert.True(_driver.Put(device).Accepted);
        Command report = ReportOf(1, holds: true);
        report.ServiceReport.FenceReason = "service web can't be stopped";

        Assert.True(_driver.Apply(report).Accepted);

        Assert.Equal(operations, _driver.State.OpenOperations.Count(each => each.Kind != FenceKind.On));
        Assert.Equal(1 - operations, _driver.State.DeferredOperations.Count(each => each.Hold == HoldCause.NoDevice));
    }

    [Fact]
    public void Its_fence_is_remembered_while_no_node_holds_it_until_it_is_removed()
    {
        Command forget = new() { GroupForget = new() { Groups = { "service:web" } } };
        FailStop(1);
        _driver.Reboot(1);

        Assert.False(_driver.Apply(forget).Accepted);
        Assert.True(Report(2, holds: true).Accepted);
        FailStop(2);
        Assert.Equal(HoldCause.Repeat, Assert.Single(_driver.State.UnfinishedOperations).Hold);

        Assert.True(Report(2, holds: false).Accepted);
        Assert.True(Write("").Accepted);
        Assert.True(_driver.Apply(forget).Accepted);
    }

    [Fact]
    public void A_failed_stop_is_fenced_while_another_node_cannot_be()
    {
        Assert.True(_driver.Add(4).Accepted);
        Assert.True(_driver.Join(4).Accepted);
        _driver.Down(4);

        FailStop(1);

        Assert.Equal("n4 n1", string.Join(' ', _driver.State.OpenOperations.Select(each => each.NodeName)));
        Assert.False(Report(2, holds: true).Accepted);
        _driver.Reboot(1);
        Assert.True(Report(2, holds: true).Accepted);
        Assert.Contains(_driver.State.OpenOperations, each => each.NodeName == "n4");
    }

    [Theory]
    [InlineData(true, HoldCause.None)]
    [InlineData(false, HoldCause.Repeat)]
    public void It_costs_a_second_machine_only_after_it_has_worked(bool works, HoldCause hold)
    {
        FailStop(1);
        _driver.Reboot(1);
        Report(2, holds: true);
        ReportUnblocked(2, works);

        FailStop(2);

        Assert.Equal(hold, Assert.Single(_driver.State.UnfinishedOperations).Hold);
        ReportUnblocked(2, works: false);
        Assert.Empty(_driver.State.DeferredOperations);
    }

    [Fact]
    public void A_held_service_keeps_its_resources_and_a_claim_needs_the_present_definition()
    {
        Assert.Equal(OutcomeCode.WrongState, Write("").Code);
        Assert.Equal(OutcomeCode.WrongState, Write("second", onlyIfFree: true).Code);
        Report(1, holds: false);
        Command early = ReportOf(2, holds: true);

        Assert.True(Write("second", onlyIfFree: true).Accepted);

        Assert.Equal(OutcomeCode.Conflict, _driver.Apply(early).Code);
        Assert.True(Write("").Accepted);
        Assert.Empty(_driver.State.Services);
    }

    [Fact]
    public void A_survivor_that_held_it_is_told_to_reboot_and_then_holds_up_no_new_group()
    {
        NodeResume resume = new()
        {
            Node = 1,
            Incarnation = _driver.Life(1),
            BootId = "b1",
            FeatureLevel = FeatureLevels.Understood,
        };
        _driver.Refound(new RefoundingPlan { Founding = Founding.Of(1, 4), Voters = [new(1)], Survivor = new(1), Who = "ann" });

        Assert.Contains("held a service", _driver.Apply(new Command { NodeResume = resume }).Detail, StringComparison.Ordinal);
        Assert.Contains("reboot the machine", _driver.Join(1, nonce: 11).Detail, StringComparison.Ordinal);

        Assert.True(_driver.Join(1, nonce: 12, boot: "b2").Accepted);
        Assert.True(_driver.JoinGroup(1, 21).Accepted);
        Assert.DoesNotContain(_driver.State.FindGroup("locks")!.Departed, each => each.Member.NodeName == "n1");
    }

    [Fact]
    public void No_client_joins_its_group() =>
        Assert.Equal(OutcomeCode.Malformed, _driver.JoinGroup(2, 22, group: "service:web").Code);

    [Fact]
    public void The_supervisors_take_no_name_that_a_lock_space_can_have()
    {
        Assert.False(GroupTable.IsGroupName(ServiceNames.SupervisorGroup));
        Assert.False(ServiceNames.IsOwnGroup("cluster-services"));
        Assert.True(_driver.JoinGroup(2, 22, group: ServiceNames.SupervisorGroup).Accepted);
        Assert.False(_driver.State.FindGroup(ServiceNames.SupervisorGroup)!.IsService);
    }

    [Fact]
    public void A_failed_stop_costs_no_machine_until_another_node_could_take_over()
    {
        Command report = ReportOf(1, holds: true);
        (report.ServiceReport.FenceReason, report.ServiceReport.HasNoSuccessor) = ("service web can't be stopped", true);
        Assert.True(_driver.Apply(report).Accepted);

        Assert.Empty(_driver.State.OpenOperations);
        Assert.Equal(HoldCause.NoSuccessor, Assert.Single(_driver.State.DeferredOperations).Hold);

        FailStop(1);
        Assert.Equal("n1", Assert.Single(_driver.State.OpenOperations).NodeName);
    }

    [Theory]
    [InlineData("b1", true)]
    [InlineData("b2", false)]
    public void After_a_cancelled_fence_the_same_boot_joins_and_keeps_the_service(string boot, bool keeps)
    {
        ulong operation = _driver.Fence(1).Id;
        _driver.Down(1);
        _driver.Cancel(operation);
        Assert.True(_driver.Settle(operation).Accepted);
        Assert.Equal(OutcomeCode.Conflict, Report(2, holds: true).Code);

        Assert.True(_driver.Join(1, nonce: 11, boot).Accepted);

        Assert.Equal(_driver.State.Save(), _driver.Copy().Save());
        Assert.Equal(keeps, !Report(2, holds: true).Accepted);
        Assert.True(Report(1, holds: false).Accepted);
        Assert.True(Report(2, holds: true).Accepted);
    }

    private CommandOutcome Write(string value, bool onlyIfFree = false) => _driver.Apply(new Command
    {
        ServiceWrite = new()
        {
            Name = "web",
            BasedOn = _driver.State.Services.SingleOrDefault()?.Version ?? 0,
            Value = value,
            OnlyIfFree = onlyIfFree,
            Who = "ann",
        },
    });

    private void FailStop(uint node)
    {
        Command report = ReportOf(node, holds: true);
        report.ServiceReport.FenceReason = "service web can't be stopped";
        Assert.True(_driver.Apply(report).Accepted);
    }

    private void ReportUnblocked(uint node, bool works)
    {
        Command report = ReportOf(node, holds: true);
        (report.ServiceReport.IsUnblocked, report.ServiceReport.Works) = (true, works);
        Assert.True(_driver.Apply(report).Accepted);
    }

    private CommandOutcome Report(uint node, bool holds) => _driver.Apply(ReportOf(node, holds));

    private Command ReportOf(uint node, bool holds) => new()
    {
        ServiceReport = new()
        {
            Name = "web",
            Node = node,
            Incarnation = _driver.Life(node),
            BasedOn = Web.Reports.FirstOrDefault(each => each.Node == node)?.Version ?? 0,
            ServiceVersion = Web.Version,
            Holds = holds,
        },
    };
}
