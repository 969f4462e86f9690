namespace Cluster.Integration.Tests.Setup;

/// <summary>The commands of the page on nodes.</summary>
[Tier(Tier.Shipped)]
public sealed class NodesPageTests(DebianPackage package)
{
    private readonly string[] _page = ManualPage.Commands("docs/operating/nodes.md");

    [Fact]
    public async Task A_node_is_added_changed_and_removed()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);

        await cluster.OperateAsync($"rm prod/*.share\n{_page[0]}");

        await AssertWorksAsync(cluster, 4);
        Assert.Matches("(?s)already joined.*already installed", await cluster.OperateAsync(_page[0]));
        await cluster.ExpectAsync(1, $"{_page[2]}clusterctl nodes show n4", "rack=b7", "maintenance");
        string[] leave = _page[3].Split('\n', 3);
        await cluster.RunAsync(4, $"{leave[0]}\n{leave[1]}");
        await cluster.RunAsync(1, leave[2], answer: "n4");
        Assert.DoesNotContain("n4", await cluster.RunAsync(1, "clusterctl nodes"), StringComparison.Ordinal);
        Assert.Equal(["on"], cluster.Machines.Power(4).Done);
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task Every_member_gets_the_password_of_a_new_BMC_and_the_node_is_fenced_with_it()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        string partly = _page[1].With(" --ssh root@n3", "").TrimEnd();

        Assert.Matches("n3 could not fence n4", await cluster.OperateAsync($"cp password n4.password; {partly} 2>&1 || true"));
        await cluster.OperateAsync($"test ! -e n1/etc/cluster/secrets/ipmi-n4\n{_page[1]}{_page[0].Split('\n')[1]}");

        await AssertWorksAsync(cluster, 4);
        await cluster.ExpectAsync(3, "clusterctl device show bmc-n4; clusterctl device probe bmc-n4", "ipmi-n4", "healthy");
        cluster.Machines.Power(4).Hang();
        await cluster.RunAsync(1, "await shows observed-off clusterctl fence history n4");
        Assert.Contains("off", cluster.Machines.Power(4).Done);
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_lost_node_is_replaced_once()
    {
        await using ManualCluster cluster =
            await ManualCluster.InstallAsync(package, $"{Failover.Timing} --set fencing.onDown=off");
        string replace = _page[4].With("--replace", "--replace --yes");
        await cluster.RunAsync(1, "clusterctl nodes set n3 --label rack=b7");
        cluster.Machines.Power(3).Off();
        await cluster.RunAsync(1, "await clusterctl nodes remove n3 --dry-run");

        Assert.Matches("n3 as node 4", await cluster.OperateAsync($"rm -r n3/etc n3/var n3/run\n{replace}"));

        await AssertWorksAsync(cluster, 3);
        Assert.Matches("(?s)already joined as node 4.*already installed", await cluster.OperateAsync(replace));
        await cluster.ExpectAsync(1, "clusterctl nodes show n3", "rack=b7");
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_node_joins_without_a_share()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        string[] join = _page[5].Split('\n', 2);
        cluster.Machines.Power(4).On();

        await cluster.RunAsync(4, $"{join[0].With("prod/ca", "ca")}\nmkdir -p /etc/cluster && cp -a pki /etc/cluster/pki");
        await cluster.RunAsync(4, join[1].With("--data", "--run-dir /run/cluster --data"));

        await cluster.RunAsync(1, "await shows 'n4.*up.*voter' clusterctl nodes");
    }

    /// <summary>It votes, takes a lock, serves HTTPS, can be fenced, and reaches another node's BMC.</summary>
    private static Task AssertWorksAsync(ManualCluster cluster, int node) => cluster.ExpectAsync(
        node,
        $"""
        await shows 'n{node}.*up.*voter' clusterctl nodes
        await clusterctl lock job --socket /run/lockd.sock --timeout 1 -- true
        await command clusterctl readiness n{node}
        await command clusterctl status
        curl -fsS --cacert ca.crt https://10.0.0.{node}:7200/healthz/ready
        clusterctl device probe bmc-n1
        """,
        @"\bhealthy");
}
