using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <content>What a start knows of the other nodes, and of the resources before it.</content>
public sealed partial class SupervisorTests
{
    [Fact]
    public void The_retry_of_an_added_resource_looks_for_a_copy_and_the_advice_names_unmanage()
    {
        Begin(new ServiceSpec());
        _world.ExporterFails = true;
        _world.Edit(2);
        _world.Run(40_000);
        TakeActions();
        Assert.True(_world.Until(() => _world.Actions.Contains("n1 stop exporter"), 80_000));
        string? remedy = Assert.Single(ServiceAdvice.About(_world.Web)).Remedy;
        TakeActions();

        _world.StartExporterByHand(N3);
        _world.ExporterFails = false;

        Assert.True(_world.Until(() => N1.Extras.Count > 0, 80_000));
        Assert.Equal("n3 stop exporter, n1 start exporter", TakeActions());
        Assert.Contains("service unmanage web", remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_start_that_keeps_failing_shows_in_the_status_and_each_repetition_looks_for_a_copy()
    {
        Begin(new ServiceSpec { Restarts = 10 });
        (N1.StartFails, N1.Runs[1]) = (true, false);
        _world.Run(30_000);
        string? remedy = ServiceAdvice.About(_world.Web).SingleOrDefault()?.Remedy;
        Assert.Equal("n1 is starting it again: the start of db failed", _world.Web.Detail);
        TakeActions();

        _world.StartDaemonByHand(N3);
        N1.StartFails = false;

        AssertRunsOn("n1");
        Assert.Equal("n3 stop db, n1 start db", TakeActions());
        Assert.Contains("service unmanage web", remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("defined")]
    [InlineData("managed")]
    [InlineData("added")]
    public void A_new_revision_waits_for_the_slow_probe_of_a_drained_node(string change)
    {
        _world.Drain(N3, isOn: true);
        if (change != "defined")
        {
            Begin(new ServiceSpec());
            _world.Unmanage(change == "managed");
        }

        _world.Run(3000);
        N3.SlowProbeMs = 12_000;
        if (change == "added")
        {
            _world.StartExporterByHand(N3);
            _world.Edit(2);
        }
        else
        {
            N1.Runs[1] = false;
            _world.StartDaemonByHand(N3);
            _world.Define(change == "defined" ? new ServiceSpec() : new ServiceSpec { Restarts = 2 });
            _world.Unmanage(false);
        }

        Assert.True(_world.Until(() => change == "added" ? N1.Extras.Count > 0 : N1.Runs[1]));
        Assert.Equal((false, 0), (N3.RunsAny, N3.Extras.Count));
    }

    [Fact]
    public void A_drained_node_whose_supervisor_has_died_holds_up_a_new_revision_only_briefly()
    {
        Begin(new ServiceSpec());
        _world.Drain(N3, isOn: true);
        _world.Run(2000);
        _world.Kill(N3, 600_000);

        _world.Edit(2);

        Assert.True(_world.Until(() => N1.Extras.Count > 0, 15_000));
        N1.PowerOff();
        Assert.True(_world.Until(() => _world.Fenced.Count > 0));
        Assert.True(_world.Until(() => _world.Machines[1].Extras.Count > 0, 4500));
    }

    [Fact]
    public void The_checks_go_on_while_an_added_resource_waits_for_a_look()
    {
        Begin(new ServiceSpec { CheckEveryMs = 1000 });
        _world.Drain(N3, isOn: true);
        _world.Run(2000);
        N3.SlowMs = 600_000;
        _world.Edit(2);
        _world.Run(4000);

        N1.Runs[1] = false;

        Assert.True(_world.Until(() => _world.Actions.Contains("n1 stop db"), 3000));
        Assert.True(_world.Until(() => N1.Runs[1], 13_000));
    }

    [Fact]
    public void A_supervisor_that_stops_for_good_reports_a_copy_of_an_unmanaged_service_first()
    {
        Begin(new ServiceSpec());
        _world.Unmanage(true);
        _world.Run(2000);
        Array.Clear(N1.Runs);
        _world.StartByHand(N3, isWhole: true);

        _world.RestartDaemons(N3, awayMs: 30_000);
        _world.Unmanage(false);
        _world.Run(20_000);

        Assert.False(N1.RunsAny);
        Assert.Equal("a copy may run on n3, which is not up", _world.Web.Detail);
    }

    [Fact]
    public void An_added_resource_runs_only_while_the_added_one_before_it_does()
    {
        Begin(new ServiceSpec());
        _world.ExporterFails = true;
        ServiceSpec spec = _world.Web.Definition.Spec;
        ResourceSpec[] added = [new() { Name = "exporter", Unit = "exporter" }, new() { Name = "user", Unit = "user" }];

        spec = spec with { Resources = [.. spec.Resources!, .. added] };
        _world.Apply(ServiceCommands.Define(_world.View, "web", spec, "ada", isForced: false)!);
        _world.Run(10_000);

        Assert.Empty(N1.Extras);
        _world.ExporterFails = false;
        Assert.True(_world.Until(() => N1.Extras.Count == 2));
        _world.Run(1000);
        TakeActions();
        N1.Extras.Remove("exporter");
        Assert.True(_world.Until(() => N1.Extras.Count == 2));
        Assert.Equal("n1 stop user, n1 stop exporter, n1 start exporter, n1 start user", TakeActions());
    }

    [Fact]
    public void An_added_unit_that_systemd_keeps_restarting_never_becomes_needed()
    {
        Begin(new ServiceSpec());
        _world.ExporterCrashes = true;

        _world.Edit(2);
        _world.Run(200_000);

        Assert.Equal(["exporter"], ServiceEdits.Unproven(_world.Web));
    }
}
