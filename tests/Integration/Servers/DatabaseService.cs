using System.Diagnostics;
using Cluster.Api.Contract;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The service <c>db</c> of an address, a shared disk and PostgreSQL, and the faults that it must survive.</summary>
internal sealed class DatabaseService(ServerCluster cluster, ServiceWitness witness)
{
    public const string Address = "10.0.0.101";

    public const string Disk = ServerFiles.SharedDiskPrefix + "ext4";

    private const string Programs = "/usr/lib/postgresql/15/bin";
    private const string Postmaster = "head -n 1 /srv/db/data/postmaster.pid";
    private const string Supervisor = "systemctl show --value --property=MainPID cluster-services";
    private const string KillSupervisor = "systemctl kill --kill-whom=main --signal=KILL cluster-services";
    private const string KillPostmaster = $"kill -KILL $({Postmaster})";

    /// <summary>The address is first, so that it still answers while the file system fails to stop.</summary>
    private const string Definition = $$"""
        services:
          db:
            restarts: 1
            resources:
              - agent: IPaddr2
                parameters: { ip: {{Address}}, cidr_netmask: 24 }
                startTimeout: 60s
                stopTimeout: 60s
                checkTimeout: 60s
              - agent: Filesystem
                parameters: { device: {{Disk}}, directory: /srv/db, fstype: ext4 }
                stopTimeout: 40s
              - agent: pgsql
                parameters:
                  pgctl: {{Programs}}/pg_ctl
                  psql: {{Programs}}/psql
                  pgdata: /srv/db/data
                  logfile: /var/log/postgresql/db.log
                checkTimeout: 60s
        """;

    private const string Create = $"""
        mkfs.ext4 -q {Disk}
        mount --mkdir {Disk} /srv/db
        install -d -o postgres -g postgres -m 700 /srv/db/data
        cd /
        runuser -u postgres -- {Programs}/initdb --auth=trust --locale=C --no-sync /srv/db/data
        echo 'host all postgres 10.0.0.254/32 trust' >> /srv/db/data/pg_hba.conf
        printf '%s\n' "listen_addresses = '*'" 'shared_buffers = 16MB' 'autovacuum = off' 'jit = off' \
          'recovery_init_sync_method = syncfs' >> /srv/db/data/postgresql.conf
        umount /srv/db
        """;

    /// <summary>How long the last failover took, from its fault to the first row that another node acknowledged.</summary>
    public TimeSpan? Outage { get; set; }

    public async Task StartAsync()
    {
        await Task.WhenAll(cluster.ConsentAsync(), cluster.N3.RunAsync(Create));
        await cluster.N1.RunAsync("cat > db.yaml; clusterctl service apply -f db.yaml --wait --timeout 240", answer: Definition);
        await witness.WriteAsync();
    }

    /// <summary>Forgets the failures so far, and waits until the service runs and each node could take it.</summary>
    /// <returns>Its node.</returns>
    public async Task<Server> SettleAsync()
    {
        await cluster.N1.RunAsync("await clusterctl service start db");
        ServiceList settled = await cluster.N1.ServicesAsync("db to run, and all nodes to stand by", list =>
            list.Hosts.All(host => host.Unavailable is null)
            && Of(list) is { State: ServiceState.Running, Reports.Count: 3 } service
            && service.Reports.All(report => report is { Current: true, Condition.Restarts: 0 }));
        await cluster.HealthyAsync();
        Server holder = cluster.Room.Servers.Single(server => server.Name == Of(settled).Node);
        await witness.WritesAsync(holder);
        return holder;
    }

    public Task HangAsync(Server holder)
    {
        holder.Power.Hang();
        return FencedAsync(holder);
    }

    public Task PowerOffAsync(Server holder)
    {
        holder.Power.Off();
        return FencedAsync(holder);
    }

    /// <summary>The node keeps its address and its disk.</summary>
    public async Task PartitionAsync(Server holder)
    {
        await cluster.Room.RunAsync($"ip link set {holder.Name} nomaster");
        await FencedAsync(holder);
    }

    public Task KillDatabaseAsync(Server holder) => KillTwiceAsync(holder, KillPostmaster);

    /// <summary>The second supervisor finds the database dead, and the third must remember the restart.</summary>
    public Task KillDatabaseAndSupervisorAsync(Server holder) => KillTwiceAsync(holder, $"{KillSupervisor}; {KillPostmaster}");

    public async Task KillSupervisorThenDatabaseAsync(Server holder)
    {
        await AdoptedAfterAsync(holder, KillSupervisor);
        await KillDatabaseAsync(holder);
    }

    public async Task KillSupervisorInMoveAsync(Server holder)
    {
        await holder.RunAsync($"""
            supervisor=$({Supervisor})
            since=$(date +%s)
            clusterctl service move db
            await shows 'db: is stopping' journalctl --boot --since=@$since _PID=$supervisor
            {KillSupervisor}
            """);
        await MovedAsync(holder);
    }

    public async Task KillSupervisorForGoodThenPowerOffAsync(Server holder)
    {
        string postmaster = await holder.RunAsync($"""
            mkdir /run/systemd/system/cluster-services.service.d
            printf '[Service]\nRestart=no\n' > /run/systemd/system/cluster-services.service.d/dead.conf
            systemctl daemon-reload
            {KillSupervisor}
            {Postmaster}
            """);
        await holder.ServicesAsync("db to be unsupervised", list => !Of(list).Supervised);

        // Longer than the lease, and than the turns of all other nodes.
        await Task.Delay(TimeSpan.FromSeconds(15), TestContext.Current.CancellationToken);
        await witness.WritesAsync(holder);
        Assert.Equal(postmaster, await holder.RunAsync($"test $({Supervisor}) = 0; {Postmaster}"));
        await PowerOffAsync(holder);
    }

    /// <summary>A swap file keeps the file system busy, and the agent finds no process to kill.</summary>
    public async Task FailStopAsync(Server holder)
    {
        await holder.RunAsync("""
            head -c 1M /dev/zero > /srv/db/swap
            chmod 600 /srv/db/swap
            mkswap /srv/db/swap
            swapon /srv/db/swap
            clusterctl service move db
            """);
        await FencedAsync(holder);
        await SettleAsync();
        FenceOperationDocument fence = (await cluster.FencesAsync()).Last(each => each.Kind != FenceKind.On);
        Assert.Contains("the stop of Filesystem", fence.Reason, StringComparison.Ordinal);
    }

    public Task RebootAsync(Server holder) => Task.WhenAll(holder.RebootCleanlyAsync(), MovedAsync(holder));

    public async Task RenewProgramsAsync(Server holder)
    {
        // That of the profile vm: an emulated CPU takes many seconds to start the daemon.
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=30s");
        await AdoptedAfterAsync(holder, $"dpkg --install {ServerRoom.HostFolder}/clusterd_*.deb; sync");
        await AdoptedAfterAsync(holder, "/usr/lib/clusterd/restart-in-place");
        await cluster.N1.RunAsync("clusterctl settings set timing.tolerance=0s");
    }

    /// <summary>Undoes whatever a fault has left on a node.</summary>
    public async Task RepairAsync(Server server)
    {
        server.Power.Off();
        await ServerRoom.UntilAsync($"{server.Name} to be off", () => Task.FromResult(!server.Power.IsOn));
        await BootAsync(server);
    }

    private static ServiceDocument Of(ServiceList list) => list.Services.Single(service => service.Name == "db");

    /// <summary>Runs commands that replace the supervisor, and checks that the next one leaves the database alone.</summary>
    private async Task AdoptedAfterAsync(Server holder, string commands)
    {
        await holder.RunAsync($$"""
            postmaster=$({{Postmaster}}) former=$({{Supervisor}})
            adopted() { now=$({{Supervisor}}); [ $now != $former ] && shows 'db: is running' journalctl --boot _PID=$now; }
            {{commands}}
            await adopted
            test "$({{Postmaster}})" = $postmaster
            """);
        await witness.WritesAsync(holder);
    }

    private async Task KillTwiceAsync(Server holder, string kill)
    {
        string killed = await holder.RunAsync($"{Postmaster}; {kill}");
        await witness.WritesAsync(holder);
        await holder.ServicesAsync($"a restart on {holder.Name}", list => Of(list).Reports.Any(
            report => report.Node == holder.Name && report.Condition is { Phase: ServicePhase.Running, Restarts: 1 }));
        Assert.NotEqual(killed, await holder.RunAsync($"{Postmaster}; {kill}"));
        await MovedAsync(holder);
    }

    private async Task MovedAsync(Server from)
    {
        long start = Stopwatch.GetTimestamp();
        await ServerRoom.UntilAsync($"db to leave {from.Name}", () => Task.FromResult(witness.LastWriter != from.Name));
        Outage = Stopwatch.GetElapsedTime(start);
    }

    private async Task FencedAsync(Server holder)
    {
        await MovedAsync(holder);
        await BootAsync(holder);
    }

    private async Task BootAsync(Server server)
    {
        await cluster.Room.RunAsync($"ip link set {server.Name} master switch");
        server.Power.On();
        await server.NextBootAsync();

        // sshd answers long before the daemon, and polling takes CPU time from the boot.
        await server.RunAsync("timeout 200 systemctl is-system-running --wait || systemctl --failed");
    }
}
