using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;

namespace Cluster.Api.Planning.Tests;

/// <summary>What the answers of agents and units mean.</summary>
public sealed class AgentContractTests
{
    private static readonly ResourceResult s_success = new(ResourceOutcome.Success);
    private static readonly ResourceResult s_absent = new(ResourceOutcome.NotRunning);
    private static readonly ResourceResult s_error = new(ResourceOutcome.Failed);

    [Theory]
    [InlineData(null)]
    [InlineData(ServicePhase.Starting)]
    [InlineData(ServicePhase.Stopping)]
    public void A_probe_that_fails_without_its_disk_need_not_confirm_the_stop(ServicePhase? inherited) =>
        Assert.True(Stops(Probed(s_absent, s_error, inherited), s_success, s_error));

    [Fact]
    public void Such_a_probe_is_no_reason_to_take_the_service()
    {
        Assert.False(Probed(s_absent, s_error).MayBeAdopted);
        Assert.True(Probed(s_absent, s_success).MayBeAdopted);
    }

    [Fact]
    public void Any_sign_that_it_may_run_still_blocks()
    {
        ResourceChain started = Probed(s_absent, s_error);
        Assert.True(Stops(started, s_success, s_error));
        started.Take(1, ResourceAction.Start, s_error, hasTimeLeft: false);

        Assert.False(Stops(started, s_success, s_error));
        Assert.False(Stops(Probed(s_success, s_error), s_success, s_error));
        Assert.False(Stops(Probed(s_absent with { Leftover = "mounted" }, s_error), s_success, s_error));
        Assert.False(Stops(Probed(s_absent, s_success), s_success, s_error));
        Assert.False(Stops(Probed(s_absent, s_error, ServicePhase.Running), s_success, s_error));
        Assert.False(Stops(Probed(s_absent, s_error), s_error, s_error));
        Assert.False(Stops(Probed(s_absent, s_error), s_success, s_success));
        Assert.False(Stops(Probed(s_absent, s_error), s_success, new ResourceResult(ResourceOutcome.TimedOut)));
        Assert.False(Stops(Probed(s_absent, s_error), s_success, s_error with { WasCalled = false }));
        Assert.False(Stops(Probed(s_absent, s_error), s_success, s_error with { Leftover = "a process" }));
    }

    [Theory]
    [InlineData("ActiveState=activating|SubState=start", 200)]
    [InlineData("ActiveState=deactivating", 200)]
    [InlineData("ActiveState=inactive|Job=7", 200)]
    [InlineData("ActiveState=activating|SubState=auto-restart", 20)]
    [InlineData("ActiveState=inactive|Job=", 0)]
    [InlineData("ActiveState=failed|Job=", 0)]
    [InlineData("Failed to connect to bus: No such file or directory", 20)]
    [InlineData("Failed to get properties: Transport endpoint is not connected", 20)]
    [InlineData("System has not been booted with systemd as init system (PID 1).|Failed to connect to bus: Host is down", 0)]
    public void A_unit_is_pending_for_a_limited_time(string properties, int seconds)
    {
        var units = new PendingUnits();
        var check = new ResourceOrder("web", new ResourceSpec { Unit = "db" }, ResourceAction.Check, 1000);
        MonotonicTime start = default;

        int end = Enumerable.Range(0, 1000)
            .First(second => !units.IsPending(check, properties.Split('|'), start + TimeSpan.FromSeconds(second)));

        Assert.Equal(seconds, end);
    }

    [Theory]
    [InlineData(2, 10, 10)]
    [InlineData(30, 10, 90)]
    [InlineData(2, 300, 300)]
    [InlineData(60, 10, null)]
    [InlineData(120, 300, null)]
    public void A_unit_fails_at_its_third_restart_unless_it_runs_for_a_minute_each_time(int runsFor, int checkEvery, int? failsAt)
    {
        var units = new RestartingUnits();
        var check = new ResourceOrder("web", new ResourceSpec { Unit = "db" }, ResourceAction.Check, 1000);
        MonotonicTime start = default;

        int? end = Enumerable.Range(0, 100).Select(round => (int?)(round * checkEvery)).FirstOrDefault(second =>
            units.Take(check, [$"NRestarts={7 + (second / runsFor)}"], start + TimeSpan.FromSeconds(second!.Value)) is not null);

        Assert.Equal(failsAt, end);
    }

    [Theory]
    [InlineData("ocf:pacemaker:ping", "none", "a condition with 'ping'")]
    [InlineData("ethmonitor", "none", "a condition with 'link'")]
    [InlineData("pgsql", "sync", "a shared disk")]
    [InlineData("pgsql", "none", "")]
    [InlineData("ocf:pacemaker:Dummy", "none", "")]
    [InlineData("ocf:own:ping", "none", "")]
    public void An_agent_that_needs_Pacemaker_is_refused_with_the_alternative(string agent, string mode, string alternative)
    {
        var resource = new ResourceSpec { Agent = agent, Parameters = new Dictionary<string, string> { ["rep_mode"] = mode } };

        string problems = string.Concat(HarmfulResources.Of(new ServiceSpec { Resources = [resource] }, []));

        Assert.Equal(alternative.Length == 0, problems.Length == 0);
        Assert.Contains(alternative, problems, StringComparison.Ordinal);
    }

    private static ResourceChain Probed(ResourceResult disk, ResourceResult database, ServicePhase? inherited = null)
    {
        var chain = new ResourceChain(2, inherited, SupervisorMutations.None);
        chain.Take(0, ResourceAction.Probe, disk, hasTimeLeft: false);
        chain.Take(1, ResourceAction.Probe, database, hasTimeLeft: false);
        return chain;
    }

    private static bool Stops(ResourceChain chain, ResourceResult stop, ResourceResult probe)
    {
        Assert.True(chain.NextStop(1) is (1, ResourceAction.Stop));
        chain.Take(1, ResourceAction.Stop, stop, hasTimeLeft: false);
        if (chain.IsVerifying(1))
        {
            chain.Take(1, ResourceAction.Probe, probe, hasTimeLeft: false);
        }

        return chain.NextStop(1) is null;
    }
}
