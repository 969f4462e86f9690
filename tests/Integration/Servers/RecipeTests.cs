using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Types the manual's recipes on servers, and asks as a client whether they work.</summary>
[Tier(Tier.Full)]
public sealed class RecipeTests(SharedServers servers) : IClassFixture<SharedServers>
{
    private const string Page = "docs/operating/recipes.md";
    private const string Wait = "--wait --timeout 270";
    private const string Writer = $"python3 {ServerRoom.HostFolder}/nfs-writer.py";

    /// <summary>It does not touch the client's mount, which may hang.</summary>
    private const string Diagnosis = """
        exec 2>&1
        set -x
        cat /proc/loadavg
        ip -brief address
        ip neighbour
        ss -tano
        ps -eo pid,stat,etimes,time,args | grep -v "]$"
        grep nfs /proc/mounts
        dmesg | grep -iE "nfs|rpc|ext4|device-mapper|out of memory" | tail -n 30
        tail -n 12 /run/acknowledged /var/log/nginx/error.log /var/lib/nfs/etab /proc/fs/nfsd/{v4_end_grace,clients/*/info}
        tail -n 20 /run/cluster-services/*.{start,output}
        journalctl --no-hostname --lines=120 -u "nfs*" -u "rpc*" -u proc-fs-nfsd.mount -u haproxy -u nginx -u shop -u writer
        systemctl --failed
        systemctl list-jobs
        ls -lR /srv/nfs
        vgs --foreign -o +systemid
        """;

    private static string[] Blocks => ManualPage.Commands(Page);

    [Fact]
    public Task An_address_leaves_a_node_whose_HAProxy_has_stopped() => RunAsync(async cluster =>
    {
        const string Address = "10.0.0.110";
        await cluster.N3.RunAsync("""
            mkdir -p /run/shop
            echo shop > /run/shop/index.html
            echo '10.0.0.3 n3' >> /etc/hosts
            systemd-run --unit=shop python3 -m http.server --bind 10.0.0.3 --directory /run/shop 8080
            """);
        await cluster.OnAllAsync(Blocks[0].With("10.0.0.21", "10.0.0.3"));
        await ApplyAsync(cluster, 0);
        await ExpectPageAsync(cluster, Address, "shop");
        Server first = await HolderAsync(cluster, Address);

        await first.RunAsync("systemctl stop haproxy");

        await ExpectPageAsync(cluster, Address, "shop");
        Assert.NotSame(first, await HolderAsync(cluster, Address));
        await first.RunAsync("shows '^inactive' systemctl is-active haproxy");
        await RemoveAsync(cluster, "proxy");
        await cluster.OnAllAsync("systemctl disable --now haproxy; sync");
        await cluster.N3.RunAsync("systemctl stop shop");
    });

    [Fact]
    public Task Nginx_is_restarted_and_moves_with_its_address() => RunAsync(async cluster =>
    {
        const string Address = "10.0.0.111";

        // The package's own site listens on IPv6 too. The guests' kernel has none, so the installation would fail.
        await cluster.OnAllAsync("""
            mkdir -p /etc/nginx/sites-enabled
            echo 'server { listen 80; root /var/www/html; }' > /etc/nginx/sites-enabled/default
            """);
        await cluster.OnAllAsync($"{Blocks[1]}hostname > /var/www/html/index.html");
        await ApplyAsync(cluster, 1);
        Server first = await HolderAsync(cluster, Address);
        await ExpectPageAsync(cluster, Address, first.Name);

        await first.RunAsync("pid=$(cat /run/nginx.pid); kill $pid; await test ! -e /proc/$pid");
        await ExpectPageAsync(cluster, Address, first.Name);
        await cluster.N1.RunAsync($"clusterctl service move site {Wait}");

        Server second = await cluster.OnlyServerAsync("pidof nginx");
        Assert.NotSame(first, second);
        await ExpectPageAsync(cluster, Address, second.Name);
        await RemoveAsync(cluster, "site");
    });

    [Fact]
    public Task An_NFS_client_loses_no_acknowledged_byte_in_a_failover_and_a_move() => RunAsync(
        async cluster =>
        {
            const string Address = "10.0.0.112";
            const string Written = "/srv/nfs/export/blocks";
            Server client = cluster.N3;
            await cluster.Room.RunAsync($"cp '{RepositoryLayout.Root}/tests/Integration/Servers/nfs-writer.py' host/");
            await Task.WhenAll(cluster.N1.RunAsync($"{Blocks[2]}sync"), cluster.N2.RunAsync(Blocks[2]));

            // The grace period begins before the address is up, and the client may pause 45 s between its tries.
            await cluster.OnAllAsync(@"printf '[nfsd]\ngrace-time=180\n' >> /etc/nfs.conf; sync");
            await cluster.N1.RunAsync(Blocks[3].With("wwn-0x5000c500a1b2c3d5", "virtio-lvm"));
            await ApplyAsync(cluster, 2);
            await client.RunAsync($"""
                {Blocks[4]}
                touch /run/acknowledged
                systemd-run --unit=writer --remain-after-exit -p StandardError=journal \
                  -p StandardOutput=append:/run/acknowledged {Writer} write /mnt/nfs/blocks
                """);
            await ExpectWritesAsync(client);
            Assert.Same(cluster.N1, await HolderAsync(cluster, Address));

            cluster.N1.Power.Hang();
            await cluster.N1.NextBootAsync();

            // sshd answers long before the daemon, and polling takes CPU time from the boot.
            await cluster.N1.RunAsync("timeout 200 systemctl is-system-running --wait || systemctl --failed");
            await ExpectWritesAsync(client);
            await cluster.HealthyAsync();
            Assert.Same(cluster.N2, await HolderAsync(cluster, Address));

            await cluster.ConsentAsync();
            await RunningAsync(cluster);
            await client.RunAsync($"clusterctl service move nfs n1 {Wait}");
            await ExpectWritesAsync(client);

            await client.RunAsync("touch /run/enough; await shows exited systemctl show -p SubState writer; umount /mnt/nfs");
            await cluster.N1.ExpectAsync($"{Writer} check {Written}", $"^{await AcknowledgedAsync(client)}$");

            // The check notices one lost byte.
            await cluster.N1.ExpectAsync(
                $"dd if=/dev/zero of={Written} bs=1 count=1 seek=5000 conv=notrunc,nocreat; {Writer} check {Written}", "^4$");
            await RemoveAsync(cluster, "nfs");
        },
        fenced: "n1");

    private Task RunAsync(Func<ServerCluster, Task> test, params IEnumerable<string> fenced) => servers.RunServicesAsync(
        async cluster =>
        {
            try
            {
                await test(cluster);
            }
            catch
            {
                ProcessResult[] results = await Task.WhenAll(cluster.Room.Servers.Select(server =>
                    cluster.Room.TryRunAsync($"echo --- {server.Name}; timeout 90 ssh root@{server.Name} '{Diagnosis}'")));
                cluster.Room.Log(string.Concat(results.Select(result => result.Output + result.Error)));
                throw;
            }
        },
        fenced);

    private static async Task ApplyAsync(ServerCluster cluster, int recipe)
    {
        // An emulated CPU may take longer than an agent advises, and longer to describe the agents than the command waits.
        const string Key = "\n        ";
        string file = ManualBlock.In("yaml").Where(block => block.Page == Page).ElementAt(recipe).Code
            .With($"{Key}parameters:", $"{Key}startTimeout: 2m{Key}stopTimeout: 2m{Key}checkTimeout: 2m{Key}parameters:");
        await cluster.ConsentAsync();

        await cluster.N3.RunAsync("cat > recipe.yaml; await command clusterctl service apply -f recipe.yaml", answer: file);
        await RunningAsync(cluster);
    }

    /// <summary>A move to a node is refused until that node has probed the service in its current boot.</summary>
    private static Task<ServiceList> RunningAsync(ServerCluster cluster) =>
        cluster.N3.ServicesAsync("the service to run, and n1 to have probed it", list =>
        {
            Assert.DoesNotContain(list.Services, each => each.State == ServiceState.Failed);
            return list.Services is [{ State: ServiceState.Running } service]
                && service.Reports.Any(report => report is { Node: "n1", Current: true });
        });

    private static Task<string> RemoveAsync(ServerCluster cluster, string name) =>
        cluster.N3.RunAsync($"clusterctl service stop {name} {Wait}; clusterctl service remove {name}");

    private static Task<Server> HolderAsync(ServerCluster cluster, string address) =>
        cluster.OnlyServerAsync($"shows {address}/24 ip address");

    private static Task ExpectPageAsync(ServerCluster cluster, string address, string text) =>
        ServerRoom.UntilAsync($"the page '{text}' from {address}", async () =>
        {
            ProcessResult result = await cluster.Room.TryRunAsync(
                $"""timeout 10 bash -c 'exec 3<>/dev/tcp/{address}/80 && printf "GET / HTTP/1.0\r\n\r\n" >&3 && cat <&3'""");
            cluster.Room.Log($"GET {address}: exit code {result.ExitCode}\n{result.Output}{result.Error}");
            return result.Output.EndsWith($"\r\n{text}\n", StringComparison.Ordinal);
        });

    /// <summary>Fails if the writer has got an error.</summary>
    private static async Task<int> AcknowledgedAsync(Server client) => int.Parse(
        await client.RunAsync("systemctl is-active --quiet writer || systemctl status writer; wc -l < /run/acknowledged"),
        CultureInfo.InvariantCulture);

    private static async Task ExpectWritesAsync(Server client)
    {
        int before = await AcknowledgedAsync(client);
        await ServerRoom.UntilAsync("further acknowledged writes", async () => await AcknowledgedAsync(client) > before + 10);
    }
}
