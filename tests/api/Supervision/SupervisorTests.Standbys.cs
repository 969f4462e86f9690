using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <content>Standbys and added resources that change or break while the service runs.</content>
public sealed partial class SupervisorTests
{
    [Fact]
    public void A_node_looks_at_itself_before_it_starts_the_service()
    {
        Begin(new ServiceSpec { Prefer = ["n1", "n3"] });
        _world.StartDaemonByHand(N3);

        N1.PowerOff();

        AssertRunsOn("n3");
        Assert.Equal("n3 stop db, n3 start ip, n3 start db", TakeActions());
    }

    [Fact]
    public void A_standby_finds_a_copy_and_a_missing_program_within_about_a_minute()
    {
        Begin(new ServiceSpec());

        _world.StartDaemonByHand(N3);
        _world.Machines[1].LacksSecret = true;
        _world.Run(65_000);

        Assert.Equal("n3 stop db", TakeActions());
        Assert.Equal("service web would not work on n2", Assert.Single(ServiceAdvice.About(_world.Web)).Headline);
    }

    [Fact]
    public void A_standby_whose_programs_only_fail_is_named_and_holds_up_no_restart()
    {
        Begin(new ServiceSpec());
        N3.IsBroken = true;
        _world.Kill(N3, 100);
        _world.Run(5000);

        N1.Runs[1] = false;

        AssertRunsOn("n1");
        Assert.NotNull(ServicePlacement.ReportOf(_world.Web, "n3")!.Condition.Unusable);
        N3.IsBroken = false;
        _world.Run(10_000);
        Assert.Empty(ServiceAdvice.About(_world.Web));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Such_a_standby_holds_up_no_planned_work(bool isUnmanaged)
    {
        Begin(new ServiceSpec());
        N3.IsBroken = true;
        _world.Kill(N3, 100);
        _world.Run(30_000);
        (isUnmanaged ? () => _world.Unmanage(true) : (Action)_world.Stop)();
        _world.Run(10_000);
        Array.Clear(N1.Runs);

        (isUnmanaged ? () => _world.Unmanage(false) : (Action)(() => _world.Edit(2)))();
        _world.Start();

        Assert.True(_world.Until(() => _world.IsRunning), _world.Web.Detail);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(65_000)]
    public void A_failover_passes_over_a_standby_that_has_broken_meanwhile(int sinceMs)
    {
        Begin(new ServiceSpec { Prefer = ["n1", "n2"] });
        _world.Machines[1].IsBroken = true;
        _world.Run(sinceMs);
        Assert.Equal(sinceMs > 0, ServiceAdvice.About(_world.Web).Any());

        N1.PowerOff();

        AssertRunsOn("n3");
    }

    [Fact]
    public void No_fence_helps_if_the_only_standby_lacks_the_program()
    {
        _world.Machines[1].LacksSecret = true;

        Begin(new ServiceSpec { Nodes = ["n1", "n2"] });

        Assert.False(FenceBenefit.Helps(_world.View, _world.Web));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void A_check_that_has_never_worked_costs_no_machine(int count)
    {
        Array.ForEach(_world.Machines, machine => machine.SecondCheckErrs = true);
        ResourceSpec[] resources =
            [new() { Name = "ip", Agent = "nginx" }, new() { Name = "db", Agent = "pgsql" }, new() { Unit = "exporter" }];
        ServiceSpec spec = ServiceRules.Normalized(new() { Resources = resources[..count] });

        _world.Apply(ServiceCommands.Define(_world.View, "web", spec, "ada", isForced: false)!);
        _world.Run(300_000);

        Assert.Equal((ServiceState.Blocked, 0), (_world.Web.State, _world.Fenced.Count));
    }

    [Fact]
    public void The_look_of_the_starting_node_has_a_short_timeout_only_in_a_failover()
    {
        ResourceSpec slow = new() { Name = "db", Agent = "pgsql", CheckTimeoutMs = 60_000 };
        ServiceSpec spec = ServiceRules.Normalized(new() { Prefer = ["n1", "n2"], Resources = [slow] });
        _world.Apply(ServiceCommands.Define(_world.View, "web", spec, "ada", isForced: false)!);

        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Running));
        N1.PowerOff();
        Assert.True(_world.Until(() => _world.Web is { State: ServiceState.Running, Node: "n2" }));

        IEnumerable<ResourceOrder> looks = _world.Orders.Where(order => order is { IsLook: true, IsStandby: false });
        Assert.Equal([60_000, 10_000], looks.Select(order => order.Resource.CheckTimeoutMs));
    }

    [Fact]
    public void A_restart_does_not_repeat_the_check_that_has_confirmed_its_stop()
    {
        Begin(new ServiceSpec());
        int before = _world.Orders.Count;

        N1.Runs[1] = false;
        Assert.True(_world.Until(() => N1.Runs[1]));

        Assert.Single(_world.Orders.Skip(before), order => order is { Action: ResourceAction.Probe, IsStandby: false });
    }

    [Fact]
    public void A_start_still_waits_for_the_look_of_a_node_whose_drain_ends()
    {
        Begin(new ServiceSpec());
        _world.Drain(N3, isOn: true);
        _world.Run(5000);
        N3.SlowProbeMs = 6000;
        _world.StartDaemonByHand(N3);
        N1.Runs[0] = false;
        Assert.True(_world.Until(() => _world.Web.Reports.Any(report => report is { Node: "n3", Condition.Looking: not null })));
        _world.Run(1500);

        _world.Drain(N3, isOn: false);
        _world.Run(2000);

        Assert.False(N1.Runs[0]);
    }

    [Fact]
    public void A_service_becomes_unmanaged_beside_a_blocked_standby()
    {
        Begin(new ServiceSpec());
        _world.StartByHand(N3);
        N3.StopFails = true;
        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Blocked, 120_000));

        _world.Unmanage(true);

        Assert.True(_world.Until(() => _world.Web.Unmanaged == true));
    }

    [Fact]
    public void Such_a_standby_does_not_adopt_a_service_that_is_free()
    {
        Begin(new ServiceSpec());
        Array.ForEach(_world.Machines, machine => _world.Drain(machine, machine != N3));
        N3.IsBroken = true;
        _world.Kill(N3, 5000);
        _world.Run(3000);

        _world.After(2000, () => _world.Drain(N1, isOn: false));

        AssertRunsOn("n1");
    }

    [Fact]
    public void A_copy_that_a_former_supervisor_has_seen_still_blocks_when_its_probe_fails()
    {
        Begin(new ServiceSpec());
        _world.StartByHand(N3);
        N3.StopFails = true;
        _world.Kill(N3, 100);
        _world.Run(3000);

        N3.IsBroken = true;
        _world.Kill(N3, 100);
        _world.Run(30_000);

        Assert.Equal(ServiceState.Blocked, _world.Web.State);
    }

    [Fact]
    public void A_service_does_not_leave_for_a_node_that_lacks_its_program()
    {
        _world.Machines[1].LacksSecret = true;
        Begin(new ServiceSpec { Nodes = ["n1", "n2"] });

        N1.LacksCarrier = true;
        _world.Run(30_000);

        Assert.Empty(TakeActions());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_added_resource_that_cannot_be_checked_holds_up_no_restart_and_no_move(bool isMissing)
    {
        Begin(new ServiceSpec());
        (_world.ExporterIsMissing, _world.ExporterErrs) = (isMissing, true);
        _world.Edit(2);
        _world.Run(10_000);

        N1.Runs[1] = false;

        AssertRunsOn("n1");
        _world.Start("n2");
        AssertRunsOn("n2");
    }

    [Fact]
    public void An_added_resource_that_does_not_stop_holds_up_no_restart_and_gets_no_node_fenced()
    {
        Begin(new ServiceSpec());
        _world.Edit(2);
        _world.Run(5000);
        _world.ExporterStays = true;

        N1.Runs[1] = false;

        AssertRunsOn("n1");
        _world.Start("n2");
        _world.Run(30_000);
        Assert.Equal((ServiceState.Blocked, 0), (_world.Web.State, _world.Fenced.Count));
    }

    [Fact]
    public void A_node_that_has_given_up_adopts_what_an_administrator_has_started_on_it()
    {
        Begin(new ServiceSpec { Restarts = 0 });
        N1.Runs[1] = false;
        AssertRunsOn("n2");
        _world.Unmanage(true);
        _world.Run(2000);
        Array.Clear(_world.Machines[1].Runs);
        _world.StartByHand(N1, isWhole: true);
        TakeActions();

        _world.Unmanage(false);

        AssertRunsOn("n1");
        Assert.DoesNotContain("n1", TakeActions(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_repair_goes_on_when_a_node_returns_that_has_not_failed()
    {
        _world.Drain(N3, isOn: true);
        Array.ForEach(_world.Machines, machine => machine.StartFails = machine != N3);
        _world.Define(new ServiceSpec { Restarts = 0 });
        Assert.True(_world.Until(() => _world.Web is { State: ServiceState.Failed, Node: null }));
        _world.StartByHand(N1);
        _world.Run(40_000);
        TakeActions();

        _world.Drain(N3, isOn: false);
        _world.Run(20_000);

        Assert.Empty(TakeActions());
        N1.Runs[0] = false;
        AssertRunsOn("n3");
    }

    [Fact]
    public void A_service_is_not_shown_as_running_before_each_resource_has_passed_a_check()
    {
        N1.StartLies = true;
        ResourceSpec[] resources = [new() { Name = "ip", Agent = "proxy" }, new() { Name = "db", Agent = "pgsql" }];
        ServiceSpec spec = ServiceRules.Normalized(new() { Prefer = ["n1"], Restarts = 0, Resources = resources });

        _world.Apply(ServiceCommands.Define(_world.View, "web", spec, "ada", isForced: false)!);

        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Running));
        Assert.Equal("n2", _world.Web.Node);
    }

    [Fact]
    public void Only_the_first_probes_of_the_holder_take_over()
    {
        Begin(new ServiceSpec());
        _world.Kill(N1, 100);
        _world.Run(3000);

        _world.Start("n2");

        AssertRunsOn("n2");
        Assert.Equal(["n1", "n1"], _world.Orders.Where(order => order.IsTakeover).Select(order => order.Node));
    }
}
