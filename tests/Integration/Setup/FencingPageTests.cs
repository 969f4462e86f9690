using System.Net;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands of the manual's pages on fencing, typed on the nodes of a cluster.</summary>
[Tier(Tier.Full)]
public sealed class FencingPageTests(DebianPackage package)
{
    private const string Remove = "clusterctl device remove bmc-n2 --yes\n";

    [Fact]
    public async Task Devices_of_each_agent_are_added()
    {
        Assert.SkipUnless(Programs.Installed("fence_apc_snmp"), Programs.Missing("fence_apc_snmp"));
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        foreach (int node in (int[])[1, 2, 3])
        {
            await cluster.RunAsync(node, """
                cd /etc/cluster/secrets
                cp -p ipmi bmc-n2; cp -p ipmi pdu; cp -p ipmi hook; openssl rand -hex 16 > hook
                """);
        }

        await cluster.ExpectAsync(1, Script("agents"), "redfish", "password");
        await cluster.ExpectAsync(1, $"{Remove}{Script("ipmi")}clusterctl device probe bmc-n2", "healthy");
        await cluster.ExpectAsync(1, Remove + Commands("devices")[0], "healthy");

        using TemporaryFolder folder = new();
        await using RedfishSimulatorProcess bmc = await cluster.Machines.AmongBmcs(() => RedfishSimulatorProcess.StartAsync(
            IPEndPoint.Parse("10.80.9.102:443"),
            BareMachines.BmcUser,
            BareMachines.BmcPassword,
            cluster.Machines.Power(2).CommandLine,
            folder.Path,
            staysOn: false));
        string[] redfish = Script("redfish").Split('\n', 2);
        string fingerprint = (await cluster.RunAsync(1, redfish[0])).Split('=')[1].Trim();
        await cluster.ExpectAsync(
            1, $"{Remove}{redfish[1].With("5B:3E:...:91", fingerprint)}clusterctl device probe bmc-n2", "healthy");

        string webhook = Script("webhook").With("power.example", "127.0.0.1");
        await cluster.ExpectAsync(
            1,
            $"{Script("exec")}{webhook}{Commands("watchdog")[0]}clusterctl device list",
            "pdu.*exec:fence_apc_snmp",
            "hook.*webhook",
            "dog-n2.*watchdog",
            "pill-n2.*poison-pill");
        await cluster.ExpectAsync(
            1,
            $"""
            for name in bmc pdu-a pdu-b san; do clusterctl device add $name --agent manual --targets n1,n2; done
            {Commands("devices")[1]}
            """,
            "pdu-a",
            @"db-\[0-9\]\+");

        // The block's second command needs a node with a watchdog.
        string init = Commands("watchdog")[1].Split('\n')[0].With("DEVICE...", "A B C");
        await cluster.ExpectAsync(1, $"truncate -s 1M A B C\n{init}", "ready for prod");
    }

    [Fact]
    public async Task A_node_is_fenced_by_hand_and_a_hook_reports_it()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.RunAsync(1, $$"""
            {{ManualPage.Script("docs/operating/hooks.md")}}
            echo 'hooks: { directory: /etc/cluster/hooks }' >> /etc/cluster/clusterd.yaml
            await systemctl reload clusterd
            """);
        await cluster.HealthyAsync();

        string output = await cluster.RunAsync(1, Commands("operations")[0], answer: "n2");

        Assert.Contains("evidence: observed-off", output, StringComparison.Ordinal);
        Assert.Equal(["on", "off"], cluster.Machines.Power(2).Done.Take(2));
        await cluster.RunAsync(1, "await grep '50-page.*n2 is down: ' $MACHINE/console.log");
    }

    [Fact]
    public async Task A_drill_proves_a_level()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.RunAsync(1, "clusterctl device set bmc-n3 --level 2");
        await cluster.HealthyAsync();

        string output = await cluster.RunAsync(1, Script("drill"), answer: "n3");

        Assert.Contains("n3: level 2 is proven", output, StringComparison.Ordinal);
        Assert.Equal(["on", "off", "on"], cluster.Machines.Power(3).Done);
    }

    [Fact]
    public async Task A_held_operation_is_overridden_and_its_node_confirmed()
    {
        await using ManualCluster cluster =
            await ManualCluster.InstallAsync(package, $"{Failover.Timing} --set fencing.attemptsMax=1");
        await cluster.RunAsync(1, "clusterctl device set bmc-n2 -p user=nobody");
        cluster.Machines.Power(2).Off();
        string id = await cluster.RunAsync(1, """
            await shows 'held back' clusterctl status
            clusterctl fence history n2 --json | grep -oP '"id":\s*\K[0-9]+' | sed -n 1p
            """);

        string overridden = await cluster.RunAsync(1, Commands("operations")[2].With("1042", id.Trim()), answer: "n2");
        await cluster.RunAsync(1, Commands("operations")[1], answer: "n2");

        Assert.Contains("overridden by ada", overridden, StringComparison.Ordinal);
        await cluster.ExpectAsync(1, Script("evidence"), "confirmed-by-human");
    }

    [Fact]
    public async Task A_pacemaker_cluster_becomes_shares()
    {
        Assert.SkipUnless(Programs.Installed("cibadmin"), Programs.Missing("cibadmin"));
        await using BareMachines machines = await BareMachines.StartAsync(package);
        string fixtures = Path.Combine(RepositoryLayout.Root, "tests/api/Cli/Import/Fixtures");

        string shares = await machines.RunAsync($"""
            cp '{fixtures}/cib.xml' live.xml && export CIB_file=live.xml
            {Script("pacemaker").With("/etc/corosync", fixtures)}
            ls */*.share
            """);

        Assert.EndsWith(".share\n", shares, StringComparison.Ordinal);
    }

    private static string[] Commands(string page) => ManualPage.Commands($"docs/fencing/{page}.md");

    private static string Script(string page) => string.Concat(Commands(page));
}
