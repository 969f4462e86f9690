using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Self-fencing with a watchdog that really resets the machine, beside a systemd that knows it too.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class WatchdogTests(SharedServers servers)
{
    private const string Page = "docs/fencing/watchdog.md";
    private const string Configuration = "/etc/cluster/clusterd.yaml";

    /// <summary>
    /// The timeout lets systemd reach the end of a shutdown before the reset. The others then wait for under 70 s, which is less
    /// than the 90 s that systemd gives the last processes.
    /// </summary>
    private static string Sections => Defaults.With("/dev/watchdog }", "/dev/watchdog, timeout: 15s }");

    private static string Defaults => ManualBlock.In("yaml").First(block => block.Page == Page).Code;

    [Fact]
    public Task A_holder_that_outlives_the_units_in_a_reboot_stops_writing_before_the_next_holder_starts() => servers.RunAsync(
        async cluster =>
        {
            await SelfFenceAsync(cluster);
            LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N3, "--kill-after 900");
            int before = writers.WritesOf(cluster.N3);

            // The daemon would wait for the holder. A second signal makes it exit without leaving.
            await cluster.N3.RunAsync("""
                stops=/run/cluster/members.sock.stop daemon=$(systemctl show --value --property=MainPID clusterd)
                rm -f $stops
                systemd-run --property=DefaultDependencies=no \
                  sh -c "until [ -e $stops ]; do sleep 1; done; sleep 15; kill $daemon"
                """);

            await cluster.N3.RebootAsync();

            await writers.WritesAsync(cluster.N1);
            Assert.Equal(["n3", "n1"], writers.Turns);
            Assert.True(writers.WritesOf(cluster.N3) > before + 40, "the holder did not outlive the units");
            await LockWriters.StopAsync(cluster.N1);
            await RestoreAsync(cluster, cluster.N3);
        },
        fenced: "n3");

    [Fact]
    public Task A_killed_daemon_resets_its_machine_although_another_program_stops_the_timer() => servers.RunAsync(
        async cluster =>
        {
            await SelfFenceAsync(cluster);
            LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N3, "--kill-after 900");

            await cluster.N3.RunAsync("""
                setsid --fork bash -c 'sleep 2; systemctl kill --kill-whom=main --signal=KILL clusterd
                  for _ in {1..100}; do printf V > /dev/watchdog && break; sleep 0.1; done' < /dev/null &> /dev/null
                """);

            await writers.WritesAsync(cluster.N1);
            Assert.Equal(["n3", "n1"], writers.Turns);
            await cluster.N3.NextBootAsync();
            await LockWriters.StopAsync(cluster.N1);
            await RestoreAsync(cluster, cluster.N3);
        },
        fenced: "n3");

    [Fact]
    public Task The_default_timeout_follows_the_tolerance_and_outlasts_a_stopped_daemon() => servers.RunAsync(async cluster =>
    {
        // With the guests' lease of 8 s. The test ends with a long timeout too, which an emulated machine needs.
        const string Timeout = "cat /sys/class/watchdog/watchdog0/timeout";
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=30s");
        await ConfigureAsync(cluster.N3, Defaults.Split('\n')[0]);
        await cluster.N3.RunAsync($"await shows '^40' {Timeout}");

        await cluster.N3.RunAsync("""
            systemctl kill --kill-whom=main --signal=STOP clusterd
            sleep 10
            systemctl kill --kill-whom=main --signal=CONT clusterd
            """);
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=20s");

        await cluster.N3.RunAsync($"await shows '^30' {Timeout}");
        await cluster.N3.ExpectAsync($"systemctl reload clusterd; {Timeout}", "^30\n$");
        await RestoreAsync(cluster, cluster.N3);
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=0s");
    });

    [Fact]
    public Task A_node_is_not_ready_while_systemd_would_take_its_watchdog_at_a_reboot() => servers.RunAsync(async cluster =>
    {
        const string Setting = "/etc/systemd/system.conf.d/reboot.conf";
        await SelfFenceAsync(cluster);

        await cluster.N3.RunAsync($"""
            printf '[Manager]\nRebootWatchdogSec=10min\n' | install -D /dev/stdin {Setting}
            systemctl daemon-reload
            """);
        await cluster.N1.RunAsync("""
            await eval '! command clusterctl readiness n3'
            shows RebootWatchdog clusterctl readiness n3
            """);

        await cluster.N3.RunAsync($"rm {Setting}; systemctl daemon-reload");
        await cluster.N1.RunAsync("await command clusterctl readiness n3");
        await RestoreAsync(cluster, cluster.N3);
    });

    [Fact]
    public Task A_node_with_a_watchdog_reads_a_message_from_the_shared_devices() => servers.RunAsync(async cluster =>
    {
        const string Devices = ServerFiles.SharedDiskPrefix + "{A,B,C}";
        const string Read = @"n2, .* has read message ([0-9]+); message \1: test";
        string[] disk = Block("disk init").With("DEVICE...", Devices).Split('\n');

        await cluster.N1.RunAsync(disk[0]);

        // An emulated daemon may take 15 s to start. Both the watchdog and the other nodes must wait for its restart.
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=30s");
        await ConfigureAsync(cluster.N2, OnSharedDisks(Sections.With("15s", "45s")));
        await cluster.HealthyAsync();
        await cluster.N1.RunAsync(OnSharedDisks(Block("device add")));
        await cluster.N1.RunAsync(disk[1]);

        await cluster.N1.RunAsync($"await shows '{Read}' clusterctl disk list {ServerFiles.SharedDiskPrefix}A");
        await cluster.N1.ExpectAsync("clusterctl device probe pill-n2", "healthy");
        await cluster.N2.ExpectAsync(
            "systemctl reload clusterd; cat /sys/class/watchdog/watchdog0/{state,timeout}", "^active\n45\n$");
        await RestoreAsync(cluster, cluster.N2);
        await cluster.N2.ExpectAsync("cat /sys/class/watchdog/watchdog0/state", "^inactive");
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=0s");
    });

    [Fact]
    public Task The_manuals_test_of_a_watchdog_resets_the_machine_without_a_fence() => servers.RunAsync(async cluster =>
    {
        await cluster.N3.ExpectAsync("systemctl stop clusterd; wdctl", "Timeout:");
        await cluster.N3.RunAsync("sync; echo 1 > /dev/watchdog");

        await cluster.N3.NextBootAsync();
    });

    private static string Block(string command) =>
        ManualPage.Commands(Page).First(block => block.Contains(command, StringComparison.Ordinal));

    private static string OnSharedDisks(string text) => text.With("/dev/disk/by-id/", ServerFiles.SharedDiskPrefix);

    private static Task<string> ConfigureAsync(Server server, string sections) => server.RunAsync($"""
        cp -p {Configuration} {Configuration}.before
        cat >> {Configuration} <<'END'
        {sections}
        END
        sync
        systemctl restart clusterd
        """);

    /// <summary>Makes the watchdog the only way to fence n3.</summary>
    private static async Task SelfFenceAsync(ServerCluster cluster)
    {
        await ConfigureAsync(cluster.N3, Sections.Split('\n')[0]);
        await cluster.N1.RunAsync("""
            clusterctl device add dog-n3 --agent watchdog --targets n3
            clusterctl device remove bmc-n3 --yes
            await command clusterctl readiness n3
            """);
        await cluster.HealthyAsync();
    }

    private static async Task RestoreAsync(ServerCluster cluster, Server server)
    {
        await cluster.N1.RunAsync("clusterctl device apply -f /etc/cluster/fencing.yaml --prune");
        await cluster.HealthyAsync();
        await server.RunAsync($"mv {Configuration}.before {Configuration}; systemctl restart clusterd");
    }
}
