using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>What the supervisors do in one situation each. The simulation mixes them.</summary>
public sealed partial class SupervisorTests
{
    private readonly ServiceWorld _world = new();

    private ServiceMachine N1 => _world.Machines[0];

    [Fact]
    public void It_starts_in_order_on_the_preferred_node_and_stops_in_reverse()
    {
        _world.Define(new ServiceSpec { Prefer = ["n2"] });
        AssertRunsOn("n2");

        _world.Stop();

        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Stopped));
        Assert.Equal("n2 start ip, n2 start db, n2 stop db, n2 stop ip", TakeActions());
    }

    [Theory]
    [InlineData(false, "n2")]
    [InlineData(true, "n1")]
    public void It_starts_within_a_second_of_the_evidence_and_moves_back_only_if_asked(bool failback, string last)
    {
        Begin(new ServiceSpec { Prefer = ["n1"], Failback = failback });

        N1.PowerOff();

        Assert.True(_world.Until(() => _world.Fenced.Count > 0));
        Assert.Empty(_world.Actions);
        Assert.True(_world.Until(() => _world.Machines[1].Runs[0], 1000));
        _world.Run(30_000);
        AssertRunsOn(last);
    }

    [Fact]
    public void A_failed_resource_is_restarted_alone_and_then_the_service_moves()
    {
        Begin(new ServiceSpec { Restarts = 1 });

        N1.Runs[1] = false;
        AssertRunsOn("n1");
        Assert.Equal("n1 stop db, n1 start db", TakeActions());
        N1.Runs[1] = false;

        AssertRunsOn("n2");
        Assert.Equal("the check of db found it not running", _world.Web.Reports[0].Condition.Problem);
    }

    [Fact]
    public void A_service_that_fails_everywhere_gives_the_reasons_and_waits_for_an_operator()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = true);
        _world.Define(new ServiceSpec { Restarts = 0, Nodes = ["n1", "n3"], Retry = false });

        Assert.True(_world.Until(() => _world.Web.State == ServiceState.Failed));
        Assert.Equal(
            "no node can run it: n1 has failed (the start of ip failed); n3 has failed (the start of ip failed)",
            _world.Web.Detail);
        N1.StartFails = false;
        Assert.False(_world.Until(() => _world.IsRunning));
        _world.Start();
        AssertRunsOn("n1");
    }

    [Theory]
    [InlineData(9, false, false)]
    [InlineData(11, false, true)]
    [InlineData(11, true, false)]
    public void A_node_that_gave_up_takes_over_again_after_ten_good_minutes(int minutes, bool failback, bool takesOver)
    {
        Begin(new ServiceSpec { Restarts = 0, Nodes = ["n1", "n2"], Prefer = ["n1"], Failback = failback, Retry = false });
        N1.Runs[1] = false;
        AssertRunsOn("n2");
        _world.Run(minutes * 60_000);

        _world.Drain(_world.Machines[1], true);

        Assert.Equal(takesOver, _world.Until(() => _world.IsRunning && _world.Holder == N1));
    }

    [Fact]
    public void A_start_that_fails_is_repeated_after_a_pause()
    {
        N1.StartFails = true;
        _world.Define(new ServiceSpec { Nodes = ["n1"] });
        Assert.True(_world.Until(() => _world.Actions.Count > 0));

        _world.Run(5000);
        N1.StartFails = false;

        AssertRunsOn("n1");
    }

    [Fact]
    public void A_node_that_may_not_run_it_and_cannot_check_it_holds_nothing_up()
    {
        _world.Machines[2].IsBroken = true;

        _world.Define(new ServiceSpec { Nodes = ["n1"] });

        AssertRunsOn("n1");
    }

    [Fact]
    public void A_stop_that_fails_gets_the_node_fenced()
    {
        Begin(new ServiceSpec());
        N1.StopFails = true;

        _world.Start("n3");

        AssertRunsOn("n3");
        Assert.Equal("n1", Assert.Single(_world.Fenced));
    }

    [Fact]
    public void A_stop_that_works_within_its_timeout_is_no_failure_of_the_node()
    {
        Begin(new ServiceSpec());
        N1.StopFails = true;

        _world.Start("n3");
        _world.Run(ServiceWorld.StopTimeoutMs / 2);

        Assert.Equal(ServiceState.Stopping, _world.Web.State);
        Assert.Equal("the stop of db failed", ServicePlacement.ReportOf(_world.Web, "n1")!.Condition.Problem);
        N1.StopFails = false;
        AssertRunsOn("n3");
        Assert.Equal(0UL, ServicePlacement.ReportOf(_world.Web, "n1")!.Condition.FailedRound);
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void A_stop_that_fails_for_the_next_supervisor_gets_the_node_fenced_too()
    {
        Begin(new ServiceSpec());
        N1.StopFails = true;

        _world.Start("n3");
        _world.Run(ServiceWorld.StopTimeoutMs / 2);
        _world.Kill(N1, 100);

        AssertRunsOn("n3");
        Assert.Equal("n1", Assert.Single(_world.Fenced));
    }

    [Fact]
    public void An_agent_whose_recurring_check_fails_after_a_stop_moves_without_a_fence()
    {
        Begin(new ServiceSpec());
        N1.ChecksLikeLvm = true;

        _world.Start("n3");

        AssertRunsOn("n3");
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void With_the_policy_block_it_waits_until_a_stop_succeeds()
    {
        Begin(new ServiceSpec { OnStopFailure = StopFailurePolicy.Block });
        N1.StopLies = true;

        _world.Start("n3");
        _world.Run(60_000);

        Assert.Equal(ServiceState.Blocked, _world.Web.State);
        Assert.Equal("on n1, the check after the stop of db found it running", _world.Web.Detail);
        N1.StopLies = false;
        AssertRunsOn("n3");
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void A_definition_that_can_neither_start_nor_stop_fences_no_node()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = machine.StopFails = true);

        _world.Define(new ServiceSpec());
        _world.Run(60_000);

        Assert.Equal(ServiceState.Blocked, _world.Web.State);
        Assert.Empty(_world.Fenced);
    }

    [Theory]
    [InlineData(ServiceQuorumPolicy.Keep, "")]
    [InlineData(ServiceQuorumPolicy.Stop, "n1 stop db, n1 stop ip")]
    public void Without_quorum_the_policy_decides(ServiceQuorumPolicy policy, string actions)
    {
        Begin(new ServiceSpec { NoQuorum = policy });

        _world.NoQuorumUntil = _world.Now + 60_000;
        _world.Run(59_000);

        Assert.Equal(actions, TakeActions());
        AssertRunsOn("n1");
    }

    [Fact]
    public void A_supervisor_that_stays_away_costs_nothing()
    {
        Begin(new ServiceSpec());

        _world.Kill(N1, 120_000);
        _world.Run(100_000);
        Assert.False(_world.Web.Supervised);
        _world.Run(40_000);

        Assert.True(_world.Web.Supervised);
        AssertRunsOn("n1");
        Assert.Equal(("", 0), (TakeActions(), _world.Fenced.Count));
    }

    [Fact]
    public void A_supervisor_that_stops_for_good_hands_the_service_on()
    {
        Begin(new ServiceSpec());

        N1.Core!.Leave();

        AssertRunsOn("n2");
        Assert.True(N1.Core is { IsEmpty: true });
    }

    [Fact]
    public void A_supervisor_that_stops_for_good_repeats_a_failed_stop()
    {
        Begin(new ServiceSpec { OnStopFailure = StopFailurePolicy.Block });
        N1.StopFails = true;

        N1.Core!.Leave();

        Assert.False(_world.Until(() => _world.Web.State == ServiceState.Blocked && !N1.Core.IsBusy));
        N1.StopFails = false;
        AssertRunsOn("n2");
    }

    [Fact]
    public void A_stop_that_could_not_be_called_blocks_and_fences_no_node()
    {
        Begin(new ServiceSpec());
        N1.LacksSecret = true;

        _world.Run(60_000);

        Assert.Equal((ServiceState.Blocked, 0), (_world.Web.State, _world.Fenced.Count));
    }

    [Fact]
    public void One_check_that_could_not_be_started_costs_a_restart_and_no_move()
    {
        Begin(new ServiceSpec());
        N1.FailsToSpawn = true;

        _world.Run(60_000);

        AssertRunsOn("n1");
        Assert.Contains("n1 start db", TakeActions(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_supervisor_that_can_call_nothing_keeps_what_the_former_one_has_started()
    {
        N1.SlowMs = 1000;
        _world.Define(new ServiceSpec());
        Assert.True(_world.Until(() => N1.Runs[0]));

        _world.Kill(N1, 100);
        N1.LacksSecret = true;
        _world.Run(60_000);

        Assert.Empty(_world.Violations);
        Assert.Equal((ServiceState.Blocked, "n1", 0), (_world.Web.State, _world.Web.Node, _world.Fenced.Count));
    }

    [Theory]
    [InlineData(true, "n3", "")]
    [InlineData(false, "n1", "n3 stop db, n3 stop ip, n1 start ip, n1 start db")]
    public void A_copy_that_runs_already_is_adopted_or_stopped_first(bool isAllowed, string node, string actions)
    {
        Array.Fill(_world.Machines[2].Runs, true);

        _world.Define(new ServiceSpec { Nodes = isAllowed ? null : ["n1"], Prefer = ["n1"] });

        AssertRunsOn(node);
        Assert.Equal(actions, TakeActions());
    }

    [Fact]
    public void A_leftover_is_named_and_holds_the_move_up_without_a_fence_also_for_the_next_supervisor()
    {
        Begin(new ServiceSpec());
        N1.StopLeaks = true;

        _world.Start("n3");
        _world.Run(30_000);
        _world.Kill(N1, 100);
        _world.Run(30_000);

        Assert.Equal("on n1, the check after the stop of db found a leftover: a container has it", _world.Web.Detail);
        N1.StopLeaks = false;
        AssertRunsOn("n3");
        Assert.Equal(0UL, ServicePlacement.ReportOf(_world.Web, "n1")!.Condition.FailedRound);
        Assert.Empty(_world.Fenced);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_start_waits_for_a_copy_that_only_the_kernel_knows(bool isAllowed)
    {
        ServiceMachine n3 = _world.Machines[2];
        n3.Hidden[1] = n3.StopLeaks = true;

        _world.Define(new ServiceSpec { Nodes = isAllowed ? null : ["n1"], Prefer = ["n1"] });

        Assert.False(_world.Until(() => N1.RunsAny));
        n3.StopLeaks = false;

        // A node that may run the service claims the copy that it finds, and has not failed.
        AssertRunsOn(isAllowed ? "n3" : "n1");
        Assert.Empty(_world.Fenced);
    }

    [Fact]
    public void A_service_is_not_stopped_for_a_node_on_which_a_leftover_would_keep_it_from_starting()
    {
        Begin(new ServiceSpec { Prefer = ["n1"], Failback = true });
        N1.PowerOff();
        AssertRunsOn("n2");
        N1.Hidden[1] = N1.StopLeaks = true;

        _world.Run(60_000);

        Assert.DoesNotContain("n2 stop", TakeActions(), StringComparison.Ordinal);
        Assert.Equal(("n2", "n1"), (_world.Web.Node, ServicePlacement.CopyBeside(_world.Web, "n2")));
    }

    [Fact]
    public void New_timeouts_alone_cause_no_failback()
    {
        var policies = new ServiceSpec { Prefer = ["n1"], Failback = true };
        Begin(policies);
        _world.Start("n3");
        AssertRunsOn("n3");
        TakeActions();

        _world.Define(policies, stopTimeoutMs: 190_000);
        _world.Run(30_000);

        Assert.Empty(TakeActions());
        Assert.Equal(190_000L, _world.Web.Definition.Spec.Resources![0].StopTimeoutMs);
    }

    [Fact]
    public void The_failed_stop_of_an_adopted_service_fences_once_no_other_node_may_have_a_copy()
    {
        Begin(new ServiceSpec());
        _world.Kill(N1, 100);
        _world.Run(30_000);
        ServiceMachine n2 = _world.Machines[1];
        _world.StartByHand(n2);
        n2.StopFails = N1.StopFails = true;
        _world.Kill(n2, 100);
        _world.Run(5000);

        _world.Drain(N1, isOn: true);
        _world.Run(30_000);
        Assert.Empty(_world.Fenced);
        n2.StopFails = false;
        _world.Run(30_000);

        AssertRunsOn("n3");
        Assert.Equal("n1", Assert.Single(_world.Fenced));
    }

    private void Begin(ServiceSpec policies)
    {
        _world.Define(policies);
        AssertRunsOn("n1");
        TakeActions();
    }

    private void AssertRunsOn(string node)
    {
        bool runs = _world.Until(() => _world.IsRunning && _world.Web.Node == node);

        Assert.True(runs, $"it is {_world.Web.State} on {_world.Web.Node}: {_world.Web.Detail}");
        Assert.Empty(_world.Violations);
    }

    private string TakeActions()
    {
        string actions = string.Join(", ", _world.Actions);
        _world.Actions.Clear();
        return actions;
    }
}
