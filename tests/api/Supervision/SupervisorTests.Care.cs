using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <content>Retries, conditions, and work on a running service.</content>
public sealed partial class SupervisorTests
{
    private static readonly ServiceSpec s_behindProxy = new() { Prefer = ["n1"], Conditions = [new() { Unit = "haproxy" }] };

    [Fact]
    public void After_an_outage_of_all_nodes_none_stays_out()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = true);
        _world.Define(new ServiceSpec { Restarts = 0 });
        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Failed));

        Array.ForEach(_world.Machines, machine => machine.StartFails = false);
        _world.Run(70_000);

        Assert.True(_world.IsRunning);
        Assert.All(_world.Web.Reports, report => Assert.True(report.Condition is { FailedRound: 0, Problem: null }));
    }

    [Theory]
    [InlineData(3500, "n1")]
    [InlineData(12_000, "n3")]
    public void A_condition_that_has_fallen_moves_it_to_a_node_that_meets_it(int lostMs, string node)
    {
        _world.Machines[1].LacksCondition = true;
        Begin(s_behindProxy);

        N1.LacksCondition = true;
        _world.Run(lostMs);
        N1.LacksCondition = false;
        _world.Run(20_000);

        AssertRunsOn(node);
    }

    [Fact]
    public void A_start_waits_for_a_condition_but_not_for_a_carrier_that_no_node_has()
    {
        Array.ForEach(_world.Machines, machine => machine.LacksCondition = machine.LacksCarrier = true);
        _world.Define(s_behindProxy);
        _world.Run(20_000);
        Assert.Contains("n1 does not meet the condition haproxy", _world.Web.Detail, StringComparison.Ordinal);
        Assert.Empty(_world.Actions);

        _world.Machines[1].LacksCondition = false;

        AssertRunsOn("n2");
        Assert.StartsWith("n2 has no carrier", _world.Web.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void There_is_no_state_or_phase_that_a_released_client_cannot_parse()
    {
        Assert.Equal(
            "Stopped Pending Starting Running Stopping AwaitsFencing Blocked Failed",
            string.Join(' ', Enum.GetNames<ServiceState>()));
        Assert.Equal("Stopped Found Starting Running Stopping Blocked", string.Join(' ', Enum.GetNames<ServicePhase>()));
    }

    [Fact]
    public void A_disk_that_is_a_moment_late_does_not_ban_the_preferred_node()
    {
        N1.RefusesStart = true;
        _world.Define(new ServiceSpec { Prefer = ["n1"], Failback = true });
        Assert.True(_world.Until(() => _world.Actions.Count > 0));

        N1.RefusesStart = false;

        AssertRunsOn("n1");
        Assert.DoesNotContain("n2 start ip", _world.Actions);
    }

    [Theory]
    [InlineData("nginx", "n1")]
    [InlineData("Filesystem", "n2")]
    public void A_check_may_need_a_later_resource_unless_it_is_of_a_disk(string agent, string node)
    {
        N1.CheckNeedsSecond = true;
        ResourceSpec[] resources = [new() { Name = "ip", Agent = agent }, new() { Name = "db", Agent = "pgsql" }];
        ServiceSpec spec = ServiceRules.Normalized(new() { Prefer = ["n1"], Restarts = 0, Resources = resources });

        _world.Apply(ServiceCommands.Define(_world.View, "web", spec, "ada", isForced: false)!);
        _world.Run(60_000);

        AssertRunsOn(node);
        Assert.Equal(node == "n1", _world.Actions.Contains("n1 start db"));
    }

    [Fact]
    public void A_probe_that_fails_for_lack_of_a_condition_blocks_no_other_node()
    {
        (N1.CheckNeedsCondition, N1.LacksCondition) = (true, true);

        _world.Define(s_behindProxy);

        AssertRunsOn("n2");
        Assert.Equal("n1 stop db, n1 stop ip, n2 start ip, n2 start db", TakeActions());
    }

    [Theory]
    [InlineData(ServiceState.Stopping)]
    [InlineData(ServiceState.Blocked)]
    public void A_new_supervisor_does_not_excuse_the_probe_that_has_held_up_the_former_one(ServiceState state)
    {
        Begin(new ServiceSpec { Restarts = 0, OnStopFailure = StopFailurePolicy.Block });
        (N1.CheckNeedsFirst, N1.StopLies, N1.Runs[0]) = (true, true, false);
        Assert.True(_world.Until(() => _world.Web.State == state && _world.Web.Detail is not null));

        _world.Kill(N1, 100);

        Assert.False(_world.Until(() => _world.Holder != N1, 30_000));
        Assert.Empty(_world.Violations);
    }

    [Fact]
    public void A_flapping_path_to_the_gateway_causes_one_move()
    {
        Begin(new ServiceSpec { Prefer = ["n1"], Failback = true, Conditions = [new() { Ping = ["192.0.2.1"] }] });

        for (int turn = 0; turn < 6; turn++)
        {
            N1.LacksCondition = !N1.LacksCondition;
            _world.Run(12_000);
        }

        Assert.Equal("n1 stop db, n1 stop ip, n2 start ip, n2 start db", TakeActions());
        AssertRunsOn("n1");
    }

    [Fact]
    public void A_degraded_agent_shows_in_the_status_while_that_lasts()
    {
        Begin(new ServiceSpec { CheckEveryMs = 1000 });

        N1.IsDegraded = true;
        _world.Run(5000);
        Assert.Equal(AttentionCauses.ServiceDegraded, Assert.Single(ServiceAdvice.About(_world.Web)).Cause);

        N1.IsDegraded = false;
        _world.Run(5000);
        Assert.Empty(ServiceAdvice.About(_world.Web));
        Assert.Empty(_world.Actions);
    }

    [Fact]
    public void A_stop_that_fails_shows_in_the_status_long_before_its_timeout()
    {
        _world.Define(new ServiceSpec(), stopTimeoutMs: 3_600_000);
        AssertRunsOn("n1");
        N1.StopFails = true;

        _world.Start("n2");
        _world.Run(5000);

        Assert.EndsWith("the stop of db failed", _world.Web.Detail, StringComparison.Ordinal);
        Assert.Equal(AttentionCauses.ServiceWaiting, Assert.Single(ServiceAdvice.About(_world.Web)).Cause);
        N1.StopFails = false;
        AssertRunsOn("n2");
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void The_carrier_can_be_ignored()
    {
        Begin(new ServiceSpec { FollowCarrier = false });

        N1.LacksCarrier = true;

        Assert.False(_world.Until(() => _world.Actions.Count > 0, 10_000));
    }

    [Fact]
    public void A_restart_keeps_the_claim_and_is_not_repeated_by_the_next_supervisor()
    {
        Begin(new ServiceSpec());

        _world.Restart();

        Assert.Equal(ServiceState.Starting, _world.Web.State);
        _world.After(10_000, () => _world.Kill(N1, 100));
        Assert.False(_world.Until(() => _world.Holder != N1, 20_000));
        Assert.Equal("n1 stop db, n1 stop ip, n1 start ip, n1 start db", TakeActions());
        Assert.True(_world.IsRunning);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_unmanaged_service_whose_node_goes_down_starts_nowhere_until_it_is_handed_back(bool crashes)
    {
        Begin(new ServiceSpec());
        _world.Unmanage(true);
        _world.Run(2000);

        Action end = crashes ? N1.PowerOff : () => N1.Core!.Leave();
        end();
        _world.Run(30_000);

        Assert.True(_world.Web is { State: ServiceState.Pending, Unmanaged: true, Node: null });
        Assert.Equal(crashes ? "" : "n1 stop db, n1 stop ip", TakeActions());
        _world.Unmanage(false);
        Assert.True(_world.Until(() => _world.IsRunning));
    }

    [Theory]
    [InlineData("restart", "n1")]
    [InlineData("move", "n2")]
    [InlineData("carrier", "n2")]
    public void It_is_not_stopped_for_a_start_that_would_wait_for_another_nodes_probe(string cause, string node)
    {
        Begin(new ServiceSpec());
        _world.Unmanage(true);
        _world.Run(2000);
        _world.Machines[2].SlowMs = 15_000;
        _world.Unmanage(false);
        AssertRunsOn("n1");

        N1.LacksCarrier = cause == "carrier";
        if (cause == "restart")
        {
            _world.Restart();
        }
        else if (cause == "move")
        {
            _world.Start("n2");
        }

        _world.Run(15_000);

        Assert.Empty(_world.Actions);
        Assert.True(_world.Until(() => _world.Actions.Count > 0));
        AssertRunsOn(node);
    }

    [Fact]
    public void It_does_not_fail_back_to_a_node_that_is_still_stopping_another_service()
    {
        Begin(new ServiceSpec { Prefer = ["n1"], Failback = true });
        N1.HoldsSlowService = true;

        N1.Core!.Leave();

        AssertRunsOn("n2");
        _world.Run(10_000);
        Assert.Equal("n1 stop db, n1 stop ip, n2 start ip, n2 start db", TakeActions());
        N1.HoldsSlowService = false;
        _world.Kill(N1, 100);
        AssertRunsOn("n1");
    }

    [Fact]
    public void A_new_interval_counts_at_once_and_undoes_no_move()
    {
        var policies = new ServiceSpec { Prefer = ["n1"], Failback = true, CheckEveryMs = 86_400_000 };
        Begin(policies);
        _world.Start("n3");
        AssertRunsOn("n3");
        TakeActions();
        _world.Machines[2].Runs[1] = false;

        _world.Define(policies with { CheckEveryMs = 1000 });
        _world.Run(10_000);

        Assert.Equal("n3 stop db, n3 start db", TakeActions());
    }

    [Fact]
    public void An_added_resource_and_a_move_happen_as_planned()
    {
        _world.Define(new ServiceSpec(), onlyAddress: true);
        _world.Run(5000);
        ServiceList before = _world.View;

        _world.Define(new ServiceSpec());

        Assert.Equal("start db on n1", Assert.Single(ServicePlan.Of(before, _world.Web, [])));
        AssertRunsOn("n1");
        Assert.Equal("n1 start ip, n1 start db", TakeActions());

        before = _world.View;
        _world.Define(new ServiceSpec { Nodes = ["n2"] });
        Assert.Equal("move ip, db from n1 to n2", Assert.Single(ServicePlan.Of(before, _world.Web, [])));
        AssertRunsOn("n2");
    }
}
