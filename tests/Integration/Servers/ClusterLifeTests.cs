using Cluster.Api.Contract;
using Cluster.Integration.Tests.Setup;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Ordinary operations on <see cref="BusyServers"/>. None may fence or reset a machine, or lose a write.</summary>
[Tier(Tier.Full)]
public sealed class ClusterLifeTests(SharedServers servers) : IClassFixture<SharedServers>
{
    [Fact]
    public Task A_rolling_reboot() => RunAsync(async (cluster, busy) =>
    {
        foreach (Server server in busy.All)
        {
            await server.RebootCleanlyAsync();
            await EndOfBootAsync(server);
            await cluster.HealthyAsync();
            await busy.WorkAsync(busy.All);
        }
    });

    [Fact]
    public Task All_power_off_at_once() => RunAsync(async (_, busy) =>
    {
        await Task.WhenAll(busy.All.Select(server => server.PowerOffAsync()));

        await BootAsync(busy.All);
    });

    [Fact]
    public Task All_power_off_seconds_apart_and_the_leader_first() => RunAsync(async (_, busy) =>
    {
        await Task.WhenAll((await busy.LeaderFirstAsync()).Select(async (server, place) =>
        {
            await PassAsync(8 * place);
            await server.PowerOffAsync();
        }));

        await BootAsync(busy.All);
    });

    [Fact]
    public Task All_power_off_in_turn_and_the_leader_outlasts_its_watchdog_alone() => RunAsync(async (_, busy) =>
    {
        Server[] order = await busy.LeaderFirstAsync();
        await order[2].PowerOffAsync();
        await order[1].PowerOffAsync();
        await PassAsync(BusyServers.WatchdogSeconds + 15);
        await busy.WorkAsync([order[0]]);
        await order[0].PowerOffAsync();

        await BootAsync(busy.All);
    });

    [Fact]
    public Task The_shutdown_command_stops_all_and_one_boots_late() => RunAsync(async (cluster, busy) =>
    {
        await cluster.N1.RunAsync("clusterctl settings set timing.startupGrace=45s");
        await cluster.N1.ExpectAsync("clusterctl shutdown --yes --timeout 240", "The cluster has shut down");
        await Task.WhenAll(busy.All.Select(async server =>
        {
            await server.RunAsync("""
                await shows '^inactive' systemctl is-active clusterd
                grep -x inactive /sys/class/watchdog/watchdog0/state
                test -z "$(findmnt -t gfs2)"
                """);
            await server.PowerOffAsync();
        }));

        await BootAsync([cluster.N1, cluster.N2]);
        await busy.WorkAsync([cluster.N1, cluster.N2]);
        await PassAsync(45);
        Assert.False(cluster.N3.Power.IsOn, "the late node was switched on");
        await BootAsync([cluster.N3]);
        await cluster.N1.RunAsync("clusterctl settings set timing.startupGrace=5m");
    });

    [Fact]
    public Task A_reinstall_of_libc_with_needrestart_keeps_locks_and_mounts() => RunAsync(async (cluster, _) =>
    {
        const string Mounted = "systemctl show --value --property=ActiveEnterTimestampMonotonic srv-data.mount";
        await cluster.N3.RunAsync("apt install --no-install-recommends needrestart");
        LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N3);
        NodeDocument before = await cluster.NodeAsync(cluster.N3);
        string mounted = await cluster.N3.RunAsync(Mounted);

        await cluster.N3.ExpectAsync("NEEDRESTART_MODE=a apt install --reinstall libc6 2>&1", "Setting up libc6", "clusterd");

        // The line of a replaced file ends with "(deleted)". needrestart leaves lockd to the operator.
        await cluster.N3.RunAsync("""
            renewed() { grep 'libc\.so\.6$' "/proc/$(systemctl show --value --property=MainPID "$1")/maps"; }
            for unit in clusterd cluster-dlmd; do echo $unit; await renewed $unit; done
            if renewed lockd; then exit 1; fi
            /usr/lib/clusterd/restart-in-place lockd
            await renewed lockd
            await command clusterctl lock probe -- true
            """);
        await writers.WritesAsync(cluster.N3);
        Assert.Equal(["n3"], writers.Turns);
        Assert.Equal(before.Incarnation, (await cluster.NodeAsync(cluster.N3)).Incarnation);
        Assert.Equal(mounted, await cluster.N3.RunAsync(Mounted));
        await Task.WhenAll(LockWriters.StopAsync(cluster.N3), LockWriters.StopAsync(cluster.N1));
    });

    [Fact]
    public Task A_node_is_added_with_two_commands_and_removed() => RunAsync(async (cluster, busy) =>
    {
        string add = ManualPage.Commands("docs/operating/nodes.md")[0];
        Server n4 = await cluster.AddServerAsync();

        Assert.Contains("n4 has joined the cluster", await cluster.Room.RunAsync(add), StringComparison.Ordinal);
        Assert.Contains("already installed", await cluster.Room.RunAsync(add), StringComparison.Ordinal);

        await BusyServers.InstallToolsAsync(n4);
        await BusyServers.MountAsync(n4);
        await busy.WorkAsync([.. busy.All, n4]);
        await cluster.HealthyAsync();
        await cluster.N1.ExpectAsync("command clusterctl readiness n4", "bmc-n4", "dog-n4");

        await n4.PowerOffAsync();
        await cluster.N1.RunAsync("""
            await clusterctl nodes remove n4 --yes
            for device in bmc-n4 dog-n4; do clusterctl device remove $device --yes; done
            """);
    });

    private static Task BootAsync(Server[] machines) => Task.WhenAll(machines.Select(async server =>
    {
        server.Power.On();
        await server.NextBootAsync();
        await EndOfBootAsync(server);
    }));

    /// <summary>sshd answers long before the mount is tried, and polling takes CPU time from the boot.</summary>
    private static Task<string> EndOfBootAsync(Server server) =>
        server.RunAsync("timeout 200 systemctl is-system-running --wait || systemctl --failed");

    private static Task PassAsync(int seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), TestContext.Current.CancellationToken);

    private Task RunAsync(Func<ServerCluster, BusyServers, Task> test) => servers.RunAsync(async cluster =>
    {
        BusyServers busy = await BusyServers.StartAsync(cluster);

        await test(cluster, busy);

        await busy.WorkAsync(busy.All);
        Assert.All(cluster.Room.Servers, server => Assert.DoesNotContain("off", server.Power.Done));
    });
}
