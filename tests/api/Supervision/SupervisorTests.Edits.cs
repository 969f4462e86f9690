using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <content>Edits, looks for copies, and what the status says of both.</content>
public sealed partial class SupervisorTests
{
    private ServiceMachine N3 => _world.Machines[2];

    [Fact]
    public void An_added_resource_that_fails_shows_in_the_status_and_is_needed_once_it_has_run_well()
    {
        Begin(new ServiceSpec { Restarts = 0 });
        _world.ExporterFails = true;

        _world.Edit(0);
        _world.Run(100_000);

        AttentionDocument item = Assert.Single(ServiceAdvice.About(_world.Web));
        Assert.Equal(AttentionCauses.ServiceDegraded, item.Cause);
        Assert.Equal("its last edit is not in effect: the start of exporter failed", _world.Web.Detail);
        _world.ExporterFails = false;
        _world.Run(150_000);
        Assert.Empty(ServiceAdvice.About(_world.Web));
        Assert.All(_world.Actions, action => Assert.EndsWith("exporter", action, StringComparison.Ordinal));
        N1.Extras.Clear();
        AssertRunsOn("n2");
    }

    [Fact]
    public void Only_the_orders_for_an_added_resource_are_marked_so_also_by_the_next_supervisor()
    {
        Begin(new ServiceSpec());
        _world.Kill(N1, 1000);

        _world.Edit(0);

        Assert.True(_world.Until(() => N1.Extras.Count > 0));
        Assert.All(_world.Orders, order => Assert.Equal(order.Resource.Name == "exporter", order.IsAdded));
    }

    [Fact]
    public void A_removed_resource_that_does_not_stop_costs_nothing_and_can_be_abandoned_by_force()
    {
        Begin(new ServiceSpec());
        _world.Edit(1);
        _world.Run(5000);
        _world.ExporterStays = true;

        _world.Edit(null);
        _world.Run(30_000);
        N1.Runs[0] = false;

        AssertRunsOn("n1");
        Assert.Contains("the stop of exporter failed", _world.Web.Detail, StringComparison.Ordinal);
        _world.Edit(null, isForced: true);
        _world.Start("n2");
        AssertRunsOn("n2");
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void A_removal_is_refused_while_an_older_supervisor_would_leave_the_resource_running()
    {
        N1.HasOlderSupervisor = true;
        Begin(new ServiceSpec());
        _world.Edit(2);
        _world.Run(5000);

        _world.Edit(null);

        Assert.Equal(3, _world.Web.Definition.Spec.Resources!.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failover_ends_a_copy_that_was_made_by_hand_first_also_on_a_slow_or_drained_node(bool isDrained)
    {
        Begin(new ServiceSpec());
        _world.Drain(N3, isDrained);
        _world.StartByHand(N3);
        N3.SlowMs = 3000;

        N1.PowerOff();

        AssertRunsOn("n2");
        Assert.Equal("n3 stop ip, n2 start ip, n2 start db", TakeActions());
    }

    [Theory]
    [InlineData("broken", 2000)]
    [InlineData("older", 2000)]
    [InlineData("hanging", 12_000)]
    public void A_standby_that_cannot_look_holds_up_no_failover(string standby, int withinMs)
    {
        N3.HasOlderSupervisor = standby == "older";
        Begin(new ServiceSpec());
        (N3.IsBroken, N3.SlowMs) = (standby == "broken", standby == "hanging" ? 60_000 : 0);

        N1.PowerOff();

        Assert.True(_world.Until(() => _world.Fenced.Count > 0));
        Assert.True(_world.Until(() => _world.Machines[1].Runs[0], withinMs));
    }

    [Fact]
    public void The_advice_for_a_failed_service_begins_with_unmanage_and_a_whole_copy_is_adopted()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = true);
        _world.Define(new ServiceSpec { Restarts = 0 });
        Assert.True(_world.Until(() => _world.Web is { State: ServiceState.Failed, Node: null }));
        Assert.Contains("service unmanage web", Assert.Single(ServiceAdvice.About(_world.Web)).Remedy, StringComparison.Ordinal);
        TakeActions();

        _world.StartByHand(N3, isWhole: true);

        AssertRunsOn("n3");
        Assert.Empty(TakeActions());
    }

    [Fact]
    public void A_standby_without_the_program_is_named_and_chosen_last_until_it_has_it()
    {
        ServiceMachine n2 = _world.Machines[1];
        n2.LacksSecret = true;
        Begin(new ServiceSpec { Prefer = ["n1", "n2"] });

        Assert.Equal(AttentionCauses.ServiceUnmet, Assert.Single(ServiceAdvice.About(_world.Web)).Cause);
        Assert.Equal("n3", ServicePlacement.Destination(_world.View, _world.Web, ["n1"]));
        Assert.Null(ServicePlacement.Destination(_world.View, _world.Web, ["n1", "n3"]));
        n2.LacksSecret = false;
        _world.Run(10_000);
        Assert.Empty(ServiceAdvice.About(_world.Web));
        Assert.Equal("n2", ServicePlacement.Destination(_world.View, _world.Web, ["n1"]));
    }

    [Fact]
    public void A_service_whose_only_standby_has_no_supervisor_needs_attention_and_a_drain_warns()
    {
        Begin(new ServiceSpec { Nodes = ["n1", "n2"] });
        Assert.Equal("n2", PlacementOutlook.Without(_world.View, "n1").Single().Destination);

        _world.Kill(_world.Machines[1], 60_000);
        _world.Run(1000);

        Assert.Equal(AttentionCauses.ServiceUnmet, Assert.Single(ServiceAdvice.About(_world.Web)).Cause);
        Assert.Equal(
            "service web stops, because no other node can run it: n2 runs no supervisor",
            PlacementOutlook.WarningOf(PlacementOutlook.Without(_world.View, "n1").Single()));
    }

    [Fact]
    public void Of_two_services_that_an_edit_finds_on_one_node_one_moves_as_soon_as_it_can()
    {
        Begin(new ServiceSpec());
        _world.DefineWww(new ServiceSpec { Nodes = ["n1"] });
        _world.Run(5000);
        _world.Define(new ServiceSpec { Nodes = ["n1"], Apart = ["www"] });
        _world.Run(10_000);
        Assert.Equal("n1 start www", TakeActions());
        Assert.StartsWith("it shares n1 with www", _world.Web.PlacementProblem, StringComparison.Ordinal);

        _world.Define(new ServiceSpec { Apart = ["www"] });

        AssertRunsOn("n2");
        Assert.Equal("n1 stop db, n1 stop ip, n2 start ip, n2 start db", TakeActions());
    }
}
