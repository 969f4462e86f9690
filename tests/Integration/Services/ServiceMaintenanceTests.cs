using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Services;

/// <summary>What operators do to a healthy cluster that runs a service. None of it gets a node fenced.</summary>
[Tier(Tier.Full)]
public sealed class ServiceMaintenanceTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_drain_moves_the_service_and_returns_only_when_it_has_left_the_node()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        ServiceHost n2 = cluster.N2;
        await cluster.RunOnN2Async();
        n2.Begin("stop-waits");

        Task<string> drain = cluster.OrderAsync("drain", "n2", "--wait");

        await Eventually.Holds(() => n2.Actions.Contains("stop"), "the stop to begin on n2");
        await ServiceCluster.DwellAsync();
        Assert.False(drain.IsCompleted, "The drain has returned while n2 had the address.");
        n2.End("stop-waits");
        await drain;
        Assert.False(n2.HasAddress);
        await cluster.UntilRunningOnAsync(cluster.N3);
        await cluster.AssertNoFencingAsync();
    }

    [Fact]
    public async Task A_shutdown_stops_the_service_and_no_other_node_starts_it()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        await cluster.RunOnN2Async();

        await cluster.OrderAsync("shutdown", "--yes");

        Assert.Empty(cluster.Holders);
        Assert.Equal(["start", "stop"], cluster.N2.Actions);
        Assert.Empty(cluster.N1.Actions);
        Assert.Empty(cluster.N3.Actions);
        Assert.All(cluster.Hosts, host => Assert.Equal(["on"], host.Node.Power.Done));
    }

    [Fact]
    public async Task Restarts_of_the_daemon_in_place_and_of_the_supervisor_leave_the_service_running()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        ServiceHost n2 = cluster.N2;
        await cluster.RunOnN2Async();

        string configuration = Path.Combine(n2.Node.Folder, "clusterd.yaml");
        ProcessResult restart = await ProcessRunner.RunAsync(
            "nsenter",
            [$"--net={n2.Inside.Path}", "--", ProgramPaths.Clusterd, "--config", configuration, "--restart"],
            TimeSpan.FromMinutes(2));
        Assert.True(restart.ExitCode == 0, restart.Error);
        await ServiceCluster.DwellAsync();
        await cluster.UntilAllTakeServicesAsync();

        await cluster.EndSupervisorAsync(n2, "TERM");
        await cluster.AdoptAsync(n2);
        Assert.Equal(["start"], n2.Actions);

        // It is checked again.
        n2.Inside.Ip($"address del {ServiceHost.Prefix} dev c0");
        await Eventually.Holds(() => n2.HasAddress, "n2 to restart web");
        Assert.Equal(["start", "stop", "start"], n2.Actions);
        await cluster.AssertNoFencingAsync();
    }

    [Fact]
    public async Task A_copy_that_was_started_by_hand_is_adopted_although_another_node_is_preferred()
    {
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        cluster.N1.Inside.Ip($"address add {ServiceHost.Prefix} dev c0");

        await cluster.OrderAsync("service", "apply", "-f", cluster.Define(), "--wait");

        await ServiceCluster.DwellAsync();
        await cluster.UntilRunningOnAsync(cluster.N1);
        Assert.All(cluster.Hosts, host => Assert.Empty(host.Actions));
        await cluster.AssertNoFencingAsync();
    }
}
