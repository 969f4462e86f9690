using Cluster.Api.Contract;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Services;

/// <summary>Resources, supervisors and networks that fail.</summary>
[Tier(Tier.Full)]
public sealed class ServiceFailureTests(ITestOutputHelper output)
{
    private static readonly LinkCuts s_withoutN2 = LinkCuts.None.WithIsolated(2, nodes: 3, networks: 1);

    [Fact]
    public async Task A_stop_that_fails_gets_the_node_fenced_and_then_the_service_moves()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        await cluster.RunOnN2Async("onStopFailure: fence");
        cluster.N2.Begin("stop-fails");

        await cluster.OrderAsync("service", "move", "web", "n3");

        await cluster.UntilRunningOnAsync(cluster.N3);
        await cluster.AssertMovedAfterAsync(cluster.N2, Evidence.ObservedOff);

        // The preferred node comes back without the address, and does not take it.
        await cluster.UntilAllTakeServicesAsync();
        await ServiceCluster.DwellAsync();
        Assert.Equal(["on", "off", "on"], cluster.N2.Node.Power.Done);
        Assert.Equal(["n2", "n3"], cluster.Route);
    }

    [Fact]
    public async Task A_stop_that_fails_blocks_by_policy_until_it_works()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        await cluster.RunOnN2Async("onStopFailure: block");
        cluster.N2.Begin("stop-fails");

        await cluster.OrderAsync("service", "move", "web", "n3");

        ServiceDocument blocked = await cluster.UntilAsync("web to be blocked", web => web.State == ServiceState.Blocked);
        Assert.Equal("on n2, the stop of address failed: exit code 1, the disk is missing", blocked.Detail);
        ProcessResult status = await RunningCluster.TryCtlAsync(cluster.N1.Node, "status");
        Assert.Contains("service web can't be stopped", status.Output, StringComparison.Ordinal);
        await ServiceCluster.DwellAsync();
        Assert.Equal(["n2"], cluster.Holders);

        cluster.N2.End("stop-fails");
        await cluster.UntilRunningOnAsync(cluster.N3);
        await cluster.AssertNoFencingAsync();
    }

    [Fact]
    public async Task A_service_that_fails_everywhere_stops_with_the_reason_until_it_is_started_again()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        foreach (ServiceHost host in cluster.Hosts)
        {
            host.Begin("start-fails");
        }

        ProcessResult applied = await RunningCluster.TryCtlAsync(
            cluster.N1.Node, "service", "apply", "-f", cluster.Define("restarts: 1", "retry: false"), "--wait", "--who", "Ada");

        Assert.Contains("the disk is missing", applied.Error, StringComparison.Ordinal);
        Assert.Equal(1, applied.ExitCode);
        foreach (ServiceHost host in cluster.Hosts)
        {
            host.End("start-fails");
        }

        await ServiceCluster.DwellAsync();
        ServiceDocument failed = await cluster.UntilAsync("web to have failed", web => web.State == ServiceState.Failed);
        foreach (ServiceHost host in cluster.Hosts)
        {
            Assert.Contains($"{host.Name} has failed (the start of address failed", failed.Detail, StringComparison.Ordinal);
            Assert.Equal(["start", "stop", "start", "stop"], host.Actions);
        }

        await cluster.OrderAsync("service", "start", "web", "--wait");
        Assert.Single(cluster.Holders);
        await cluster.AssertNoFencingAsync();
    }

    [Fact]
    public async Task A_start_that_outlives_its_supervisor_is_awaited_and_stopped_before_the_service_moves()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        ServiceHost n2 = cluster.N2;
        n2.Begin("start-waits");
        await cluster.OrderAsync("service", "apply", "-f", cluster.Define());
        await Eventually.Holds(() => n2.Actions.Count > 0, "the start to begin on n2");

        await cluster.EndSupervisorAsync(n2, "KILL");
        await cluster.OrderAsync("service", "move", "web", "n3");
        n2.StartSupervisor();

        // A probe would find nothing now, and the start would take effect after the release.
        await cluster.UntilAsync("n2 to have a supervisor again", web => web.Supervised);
        await ServiceCluster.DwellAsync();
        Assert.Equal(["start"], n2.Actions);
        Assert.Empty(cluster.Route);

        n2.End("start-waits");
        await cluster.UntilRunningOnAsync(cluster.N3);
        Assert.Equal(["start", "stop"], n2.Actions);
        await cluster.AssertNoFencingAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_without_quorum_follows_the_policy_and_the_others_wait_for_evidence(bool stops)
    {
        await using ServiceCluster cluster =
            await ServiceCluster.StartAsync(output, options => options with { WithFenceDevices = false });
        ServiceHost n2 = cluster.N2;
        string[] policies = stops ? ["noQuorum: stop", "noQuorumStopAfter: 2s"] : ["noQuorum: keep"];
        await cluster.RunOnN2Async(policies);

        cluster.Network.Apply(s_withoutN2);

        await cluster.UntilAsync("web to wait for fencing", web => web.State == ServiceState.AwaitsFencing);
        await Eventually.Holds(() => !stops || !n2.HasAddress, "n2 to stop web");
        await ServiceCluster.DwellAsync();
        Assert.Equal(!stops, n2.HasAddress);
        Assert.Equal(["n2"], cluster.Route);

        n2.Node.Power.Off();
        await cluster.OrderAsync("confirm", "n2", "--yes");
        await cluster.UntilRunningOnAsync(cluster.N3);
        await cluster.AssertMovedAfterAsync(n2, Evidence.ConfirmedByHuman);
    }

    [Fact]
    public async Task A_service_that_was_stopped_without_quorum_starts_there_again_when_the_partition_ends_in_time()
    {
        await using ServiceCluster cluster =
            await ServiceCluster.StartAsync(output, options => options with { Tolerance = TimeSpan.FromSeconds(30) });
        ServiceHost n2 = cluster.N2;
        await cluster.RunOnN2Async("noQuorum: stop", "noQuorumStopAfter: 2s");

        cluster.Network.Apply(s_withoutN2);
        await Eventually.Holds(() => !n2.HasAddress, "n2 to stop web");
        cluster.Network.Heal();

        await Eventually.Holds(() => n2.HasAddress, "n2 to start web again");
        await cluster.UntilRunningOnAsync(n2);
        Assert.Equal(["start", "stop", "start"], n2.Actions);
        await cluster.AssertNoFencingAsync();
    }
}
