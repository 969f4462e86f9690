using Cluster.Api.Contract;
using static Cluster.Integration.Tests.Servers.FileSystemPageTests;

namespace Cluster.Integration.Tests.Servers;

/// <summary>L5 for a node that writes to GFS2 and holds a lock of lockd.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class MountedNodeTests(SharedServers servers)
{
    /// <summary>Both nodes write one file, under a POSIX lock. The first error ends the unit.</summary>
    private const string StartLoad = """
        cat > /run/load.py <<'END'
        import fcntl, os, time
        shared = os.open("/srv/data/load", os.O_RDWR | os.O_CREAT)
        for _ in range(5000):
            fcntl.lockf(shared, fcntl.LOCK_EX)
            os.pwrite(shared, bytes(256 << 10), 0)
            os.fsync(shared)
            fcntl.lockf(shared, fcntl.LOCK_UN)
            open("/run/written", "w").close()
            time.sleep(0.3)
        END
        systemd-run --collect --unit=load python3 /run/load.py
        """;

    /// <summary>
    /// For 45 s it takes memory until only 16 MiB of files are cached, which evicts code that is not locked. The kernel may kill
    /// it, so it has a unit of its own: systemd would stop sshd's.
    /// </summary>
    private const string StartHog = """
        cat > /run/hog.py <<'END'
        import time
        taken, end = [], time.monotonic() + 45
        while time.monotonic() < end:
            with open("/proc/meminfo") as lines:
                cached = sum(int(line.split()[1]) for line in lines if "(file):" in line)
            if cached > 16 << 10:
                taken.append(b"x" * (2 << 20))
            else:
                time.sleep(0.2)
        END
        grep ^pgsteal_file /proc/vmstat > /run/evicted
        systemd-run --collect --unit=hog --property=OOMScoreAdjust=1000 --property=RuntimeMaxSec=60 python3 /run/hog.py
        """;

    private const string Processes = "systemctl show --value --property=MainPID lockd cluster-dlmd load";
    private const string Daemon = "systemctl show --value --property=InvocationID clusterd";

    [Fact]
    public Task A_memory_hog_and_a_killed_daemon_fence_no_node_and_cost_no_mount() => servers.RunAsync(async cluster =>
    {
        // That of the profile vm: an emulated CPU takes many seconds to start the daemon.
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=30s");
        await MountAsync(cluster, Lines(1, "gfs2"));
        await OnBothAsync(cluster, StartLoad);
        LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N2);
        NodeDocument before = await cluster.NodeAsync(cluster.N2);
        string processes = await cluster.N2.RunAsync(Processes), daemon = (await cluster.N2.RunAsync(Daemon)).Trim();
        await AssertUnharmedAsync();

        // sshd may not answer while the hog runs.
        await cluster.N2.RunAsync(StartHog);
        await Task.Delay(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
        await cluster.N2.RunAsync($"""
            await eval '! systemctl is-active hog'
            test "$(grep ^pgsteal_file /proc/vmstat)" != "$(cat /run/evicted)"
            test "$({Daemon})" = {daemon}
            """);
        await AssertUnharmedAsync();

        await cluster.N2.RunAsync($"""
            systemctl kill --kill-whom=main --signal=KILL clusterd
            await eval '{Daemon} | grep -v {daemon} && systemctl is-active clusterd'
            await command clusterctl status
            """);
        await AssertUnharmedAsync();

        await Task.WhenAll(LockWriters.StopAsync(cluster.N2), LockWriters.StopAsync(cluster.N1));
        await OnBothAsync(cluster, "systemctl stop load");
        await StopAsync(cluster);
        await cluster.N1.RunAsync("clusterctl settings set --reset timing.tolerance");

        async Task AssertUnharmedAsync()
        {
            await OnBothAsync(cluster, "mountpoint /srv/data; rm -f /run/written; await test -e /run/written");
            await writers.WritesAsync(cluster.N2);
            Assert.Equal(["n2"], writers.Turns);
            Assert.Equal(processes, await cluster.N2.RunAsync(Processes));
            Assert.Equal(before.Incarnation, (await cluster.NodeAsync(cluster.N2)).Incarnation);
        }
    });
}
