using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands of the manual's pages on operating a cluster, typed on its nodes.</summary>
[Tier(Tier.Full)]
public sealed class OperatingPageTests(DebianPackage package)
{
    [Fact]
    public async Task Tokens_and_certificates_open_the_API_to_people_and_to_Prometheus()
    {
        string[] needed = ["prometheus", "promtool", "curl", "openssl"];
        Assert.SkipUnless(Programs.Installed(needed), Programs.Missing(needed));
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);

        await cluster.ExpectAsync(1, Script("access"), "\"healthy\":true");
        await cluster.ExpectAsync(
            1,
            """curl -si --cacert ca.crt -H "Authorization: Bearer $(cat night-shift.token)" https://10.0.0.1:7200/v1/cluster""",
            @"^HTTP/\S+ 401");
        await cluster.ExpectAsync(
            1,
            $"""
            token=$({Script("page")})
            curl -s --cacert ca.crt -H "Authorization: Bearer $token" https://10.0.0.1:7200/v1/me
            """,
            "\"role\":\"operator\"");
        await cluster.ExpectAsync(
            4, $"mkdir own; cd own\n{Script("certificates")}openssl verify -CAfile ca/ca.crt n1/n1.crt", "n1.crt: OK");

        string scrape = ManualBlock.In("yaml").Single(block => block.Page == "docs/reference/metrics.md").Code;
        await cluster.RunAsync(1, $$"""
            {{ManualPage.Script("docs/reference/metrics.md")}}
            cat > prometheus.yml <<END
            global: { scrape_interval: 1s }
            {{scrape}}
            END
            prometheus --config.file prometheus.yml --storage.tsdb.path tsdb --web.listen-address 127.0.0.1:9090 &> tsdb.log &
            await shows '=> 3 ' promtool query instant http://127.0.0.1:9090 'sum(cluster_quorate)'
            kill $! && wait
            """);
        string doctor = await cluster.RunAsync(1, "clusterctl doctor --cacert ca.crt --token-file prometheus.token");
        Assert.Matches("ok +certificates", doctor);
        Assert.DoesNotMatch("not asked|checked on n1 only", doctor);
    }

    [Fact]
    public async Task A_cluster_is_inspected_and_a_session_is_ended()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.RunAsync(2, "await clusterctl lock job --socket /run/lockd.sock -- true");
        await using LockdClient client = await LockdClient.ConnectAsync(cluster.Machines.LockdSocket(2), "default");
        await using HeldLock held = await client.LockAsync("invoice-7", LockMode.EX);

        string status = Script("status").With("clusterctl events -f", """
            (exec clusterctl events -f > events) &
            await grep node=n2 events
            kill $! && wait && cat events
            """);
        await cluster.ExpectAsync(
            1,
            status.With("orders", "default"),
            "prod: healthy",
            "node-up +node=n2");
        await cluster.ExpectAsync(1, Script("data-folder"), "intact");
        await cluster.ExpectAsync(1, Script("logs"), "(?i)debug");
        await cluster.ExpectAsync(1, Script("archive"), "n2");
        await cluster.ExpectAsync(1, Commands("quorum")[0], "n1,? ?n2");
        await cluster.ExpectAsync(
            1, Commands("lockd")[1].With("orders", "default").With("4711", $"{Environment.ProcessId}"), "invoice-7");

        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the holder to learn of its loss");
    }

    [Fact]
    public async Task Settings_are_changed_from_the_default_profile()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package, options: "");

        await cluster.RunAsync(1, Script("settings") + Script("sizing"));

        await cluster.ExpectAsync(1, "clusterctl settings", "lastManStanding.*true", "timing.lease.*1[.,]?4");
    }

    [Fact]
    public async Task The_heavier_of_two_nodes_goes_first()
    {
        await using ManualCluster cluster =
            await ManualCluster.InstallAsync(package, $"{Failover.Timing} --set quorum.twoNode=true", nodes: 2);
        await cluster.RunAsync(1, "clusterctl settings set quorum.twoNodeFavoured=n2");

        await cluster.ExpectAsync(1, Commands("quorum")[2], "n1 fences first");
    }

    [Fact]
    public async Task One_survivor_recovers_the_cluster()
    {
        await using ManualCluster cluster =
            await ManualCluster.InstallAsync(package, $"{Failover.Timing} --set quorum.waitForAll=true");
        string[] page = Commands("disaster-recovery");
        ulong before = await cluster.TokenAsync();
        foreach (int lost in (int[])[2, 3])
        {
            cluster.Machines.Power(lost).Off();
            await cluster.RunAsync(lost, "systemctl disable clusterd");
        }

        await cluster.ExpectAsync(1, page[1], @"last entry \d+ of term \d+");
        await cluster.RunAsync(1, page[2], answer: "prod");
        await cluster.RunAsync(1, "await clusterctl quorum assemble --force --dry-run");
        await cluster.RunAsync(1, Commands("quorum")[1], answer: "prod");
        await cluster.RunAsync(1, "systemctl enable --now lockd");

        Assert.True(await cluster.TokenAsync() > before);
        await cluster.ExpectAsync(1, "clusterctl nodes", "n2 +fenced", "n3 +fenced");
        await cluster.ExpectAsync(1, "clusterctl fence history", "n2 +off ", "n3 +off ");
        Assert.False(cluster.Machines.Power(2).IsOn || cluster.Machines.Power(3).IsOn, "a lost voter was switched on");
    }

    [Fact]
    public async Task A_backup_restores_a_cluster_that_lost_everything()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        string[] page = Commands("disaster-recovery");
        int[] nodes = [1, 2, 3];
        ulong before = await cluster.TokenAsync();
        await cluster.RunAsync(1, $"mkdir -p /var/backups\n{page[0]}cp /var/backups/cluster.backup .");
        Array.ForEach(nodes, node => cluster.Machines.Power(node).Off());

        foreach (int node in nodes)
        {
            string restore = page[3].With("--node n1", $"--node n{node}");
            await cluster.RunAsync(node, $"rm -r /var/lib/cluster\n{restore}", answer: "prod");
        }

        Array.ForEach(nodes, node => cluster.Machines.Power(node).On());
        await cluster.HealthyAsync();
        Assert.True(await cluster.TokenAsync() > before);
    }

    private static string[] Commands(string page) => ManualPage.Commands($"docs/operating/{page}.md");

    private static string Script(string page) => string.Concat(Commands(page));
}
