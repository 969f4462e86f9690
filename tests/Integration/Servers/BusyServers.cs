using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Servers in production: from its boot on, each has an armed watchdog, a GFS2 mount and a lock of lockd.</summary>
internal sealed class BusyServers
{
    /// <summary>Enough for the tolerance below. The initial 5 s of the default are too short for an emulated boot.</summary>
    public const int WatchdogSeconds = 45;

    private const string Journal = "/srv/data/journal";

    private readonly ServerCluster _cluster;
    private string _written = "";

    private BusyServers(ServerCluster cluster) => (_cluster, All) = (cluster, [cluster.N1, cluster.N2, cluster.N3]);

    public Server[] All { get; }

    /// <summary>Sets the servers up, unless an earlier test has.</summary>
    public static async Task<BusyServers> StartAsync(ServerCluster cluster)
    {
        BusyServers busy = new(cluster);
        if (await cluster.N1.RunAsync("findmnt -t gfs2 || true") == "")
        {
            await busy.SetUpAsync();
        }

        await cluster.N1.RunAsync($": > {Journal}");
        await busy.WorkAsync(busy.All);
        return busy;
    }

    public static Task InstallToolsAsync(Server server) => server.RunAsync(FileSystemPageTests.Lines(1, "gfs2")[0]);

    public static Task MountAsync(Server server)
    {
        string fstab = ManualBlock.In("").Single(block => block.Page == "docs/operating/file-systems.md").Code;
        return server.RunAsync($"""
            echo '{fstab.With("/dev/sdb", ServerFiles.SharedDiskPrefix + "gfs2")}' >> /etc/fstab
            cat > /etc/systemd/system/holder.service <<'END'
            [Unit]
            After=lockd.service
            PartOf=clusterd.service
            StartLimitIntervalSec=0
            [Service]
            ExecStart=clusterctl lock own-%H -- sh -c 'touch /run/holder/holds; exec sleep 3600'
            RuntimeDirectory=holder
            Restart=always
            RestartSec=5s
            [Install]
            WantedBy=lockd.service
            END
            systemctl enable --now holder
            mount /srv/data
            """);
    }

    /// <summary>Checks that each server works and was not reset. It reads all writes, and adds an unsynced one.</summary>
    public async Task WorkAsync(Server[] servers)
    {
        foreach (Server server in servers)
        {
            await server.RequireSameBootAsync();
            Assert.Equal(_written, await server.RunAsync($"""
                await mountpoint /srv/data
                await test -e /run/holder/holds
                grep -qx active /sys/class/watchdog/watchdog0/state
                clusterctl lock journal --timeout 100 -- sh -c 'cat {Journal}; echo {server.Name} >> {Journal}'
                """));
            _written += $"{server.Name}\n";
        }
    }

    public async Task<Server[]> LeaderFirstAsync()
    {
        string leader = (await _cluster.StatusAsync("")).Nodes.Single(node => node.Leader).Name;
        return [.. All.OrderBy(server => server.Name != leader)];
    }

    private async Task SetUpAsync()
    {
        // That of the profile vm: a booting guest takes CPU time from the others.
        await _cluster.N1.RunAsync("clusterctl settings set timing.tolerance=30s");
        await Task.WhenAll(All.Select(InstallToolsAsync));
        foreach (Server server in All)
        {
            await server.RunAsync($$"""
                echo 'watchdog: { timeout: {{WatchdogSeconds}}s }' >> /etc/cluster/clusterd.yaml
                systemctl restart clusterd
                systemctl enable --now cluster-dlmd
                await clusterctl device add dog-{{server.Name}} --agent watchdog --targets {{server.Name}} --level 2
                """);
            await _cluster.HealthyAsync();
        }

        await _cluster.N1.RunAsync(FileSystemPageTests.Lines(1, "gfs2")[1].With("-j 3", "-j 4"), answer: "y");
        await Task.WhenAll(All.Select(MountAsync));
    }
}
