using Cluster.Api.Contract;
using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Two servers in two-node mode with the manual's DRBD resource, under ext4 and PostgreSQL.</summary>
internal sealed class DrbdPair(ServerRoom room, ServiceWitness witness)
{
    private const string Page = "docs/operating/drbd.md";
    private const string Programs = "/usr/lib/postgresql/15/bin";
    private const string InSync = "shows 'cs:Connected .* ds:UpToDate/UpToDate' cat /proc/drbd";

    /// <summary>sshd answers long before the daemon, and polling takes CPU time from the boot.</summary>
    private const string Booted = "timeout 200 systemctl is-system-running --wait || systemctl --failed";

    /// <summary>An emulated machine can take seconds to answer, and the test has its own pace for a resynchronization.</summary>
    private const string Tuning = "net { protocol C; ping-timeout 30; timeout 100; ping-int 11; connect-int 11; } "
        + "disk { c-plan-ahead 0; resync-rate 50M; ";

    /// <summary>Continues the manual's service, whose last resource is the address.</summary>
    private const string Database = $"""
                startTimeout: 60s
                stopTimeout: 60s
                checkTimeout: 60s
              - agent: pgsql
                parameters:
                  pgctl: {Programs}/pg_ctl
                  psql: {Programs}/psql
                  pgdata: /srv/db/data
                  logfile: /var/log/postgresql/db.log
                checkTimeout: 120s
        """;

    private const string Create = $"""
        mount --mkdir /dev/drbd0 /srv/db
        install -d -o postgres -g postgres -m 700 /srv/db/data
        cd /
        runuser -u postgres -- {Programs}/initdb --auth=trust --locale=C --no-sync /srv/db/data
        echo 'host all postgres 10.0.0.254/32 trust' >> /srv/db/data/pg_hba.conf
        printf '%s\n' "listen_addresses = '*'" 'shared_buffers = 16MB' 'autovacuum = off' 'jit = off' \
          'recovery_init_sync_method = syncfs' >> /srv/db/data/postgresql.conf
        umount /srv/db
        """;

    private readonly ServerCluster _cluster = new(room);

    public Server Other(Server server) => room.Servers.Single(each => each != server);

    public async Task InstallAsync(string package)
    {
        await _cluster.InstallPairAsync(package);
        string[] blocks = ManualPage.Commands(Page);

        // All guests see all disks, so each takes one of its own.
        await Task.WhenAll(room.Servers.Select(server => server.RunAsync(blocks[0]
            .With("apt install drbd-utils", "")
            .With("/dev/sdb", ServerFiles.SharedDiskPrefix + (server.Number == 1 ? "gfs2" : "ocfs2"))
            .With("net { protocol C; }\n  disk { ", Tuning))));
        await Task.WhenAll(_cluster.ConsentAsync(), _cluster.N1.RunAsync($"{blocks[1]}\n{Create}"));
        string service = ManualBlock.In("yaml").Single(block => block.Page == Page).Code;
        await _cluster.N1.RunAsync("cat > db.yaml; clusterctl service apply -f db.yaml --wait --timeout 240", service + Database);
        await room.RunAsync("touch acknowledged");
        await witness.WriteAsync();
    }

    /// <summary>Waits until either node could run the service, and checks that no row is lost. Returns the primary.</summary>
    public async Task<Server> SettleAsync()
    {
        await _cluster.OnAllAsync($"await {InSync}");

        // After a cold start, the list has the reports from before it until the nodes have joined.
        await _cluster.HealthyAsync();
        ServiceList list = await _cluster.N1.ServicesAsync("both nodes to have the current data", list =>
            list.Hosts.All(host => host.Unavailable is null) && list.Services is [{ State: ServiceState.Running } service]
            && service.Reports.Count(report => report is { Current: true, Condition.Unmet: null }) == 2);
        Server primary = room.Servers.Single(server => server.Name == list.Services[0].Node);
        await witness.WritesAsync(primary);
        Assert.Empty(await witness.LostRowsAsync());
        await _cluster.OnAllAsync("if dmesg | grep -i 'split.brain'; then exit 1; fi; sync");
        return primary;
    }

    /// <summary>Drops DRBD's packets at the switch, so that the cut outlasts a boot.</summary>
    public Task CutReplicationAsync() => room.RunAsync("""
        nft 'add table bridge drbd; add chain bridge drbd cut { type filter hook forward priority 0; }'
        nft 'add rule bridge drbd cut tcp dport 7789 drop; add rule bridge drbd cut tcp sport 7789 drop'
        """);

    public Task HealReplicationAsync() => room.RunAsync("nft delete table bridge drbd");

    /// <summary>Waits until a node has written without its peer, and the cluster knows that the peer is no candidate.</summary>
    public async Task WritesAloneAsync(Server primary)
    {
        await primary.RunAsync("await shows 'ro:Primary/Unknown ds:UpToDate/Outdated' cat /proc/drbd");
        await witness.WritesAsync(primary);
        await primary.ExpectAsync($"clusterctl nodes show {primary.Name}", "sole-copy/r0");
    }

    /// <summary>Checks that a node neither is promoted nor can be, although the cluster lets it run services.</summary>
    public async Task StaysSecondaryAsync(Server stale)
    {
        int rows = witness.Acknowledged;
        await stale.ServicesAsync($"{stale.Name} to lack the data", list => list.Services[0] is { Node: null } service
            && service.Reports.Any(each => each.Node == stale.Name && each is { Current: true, Condition.Unmet: not null }));
        await stale.ExpectAsync("if drbdadm primary r0; then exit 1; fi; sleep 10; drbdadm role r0", "^Secondary");
        Assert.Equal(rows, witness.Acknowledged);
    }

    public static Task DiscardAsync(Server stale) =>
        stale.RunAsync(ManualPage.Commands(Page)[2].With("discard r0", "discard r0 --yes"));

    public static async Task BootAsync(Server server)
    {
        server.Power.On();
        await server.NextBootAsync();
        await server.RunAsync(Booted);
    }

    public static async Task RebootAsync(Server server)
    {
        await server.RebootCleanlyAsync();
        await server.RunAsync(Booted);
    }

    public async Task LogAsync()
    {
        await _cluster.LogServicesAsync();
        foreach (Server server in room.Servers)
        {
            ProcessResult drbd = await room.TryRunAsync($"timeout 60 ssh root@{server.Name} 'cat /proc/drbd; "
                + "drbdsetup events2 --now r0; drbdsetup show --show-defaults r0; journalctl -b | grep -i drbd | tail -n 50'");
            room.Log($"{await server.LogsAsync()}{drbd.Output}{drbd.Error}");
        }
    }
}
