using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Integration.Tests.Setup;

/// <summary>Procedures that the manual gives in words, step by step.</summary>
[Tier(Tier.Full)]
public sealed class ProcedureTests(DebianPackage package)
{
    private static readonly int[] s_nodes = [1, 2, 3];

    /// <summary>docs/operating/certificates.md</summary>
    [Fact]
    public async Task A_certificate_is_renewed_and_the_CA_replaced_while_a_lock_is_held()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.TokenAsync();
        await using LockdClient client = await LockdClient.ConnectAsync(cluster.Machines.LockdSocket(1), "default");
        await using HeldLock held = await client.LockAsync("volume", LockMode.EX);

        await cluster.RunAsync(1, """
            cp /etc/cluster/pki/n1.crt . && clusterctl pki renew n1.crt --ca ca --out new
            mv new/n1.crt new/n1.key /etc/cluster/pki
            clusterctl pki init --cluster-id prod --out new-ca
            """);
        await OnEachAsync(cluster, _ => "cat new-ca/ca.crt >> /etc/cluster/pki/ca.crt");
        await OnEachAsync(cluster, node => $"""
            clusterctl pki issue n{node} --host 10.0.0.{node} --ca new-ca --out issued
            mv issued/n{node}.crt issued/n{node}.key /etc/cluster/pki
            """);
        await OnEachAsync(cluster, _ => "cp new-ca/ca.crt /etc/cluster/pki/ca.crt");
        await OnEachAsync(cluster, _ => "await systemctl reload clusterd; await command clusterctl status");

        await cluster.ExpectAsync(1, "curl -s --cacert new-ca/ca.crt https://10.0.0.2:7200/healthz/ready -i", @"^HTTP/\S+ 200");
        Assert.False(held.Lost.IsCancellationRequested);
        AssertNoneWasFenced(cluster);
    }

    /// <summary>docs/operating/certificates.md</summary>
    [Fact]
    public async Task All_certificates_are_renewed_and_old_keys_revoked_while_a_lock_is_held()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        await cluster.TokenAsync();
        await using LockdClient client = await LockdClient.ConnectAsync(cluster.Machines.LockdSocket(1), "default");
        await using HeldLock held = await client.LockAsync("volume", LockMode.EX);
        const string Renew = "clusterctl pki renew-all --ca ca --ssh root@n1 --ssh root@n2 --ssh root@n3 --within 400 --days 500";
        const string Ask = "curl -si --cacert ca/ca.crt --cert eve/eve.crt --key eve/eve.key https://10.0.0.1:7200/v1/tokens";

        await cluster.ExpectAsync(1, Renew, "n1 renewed", "n2 renewed", "n3 renewed");
        await cluster.ExpectAsync(1, Renew, "n1 unchanged", "n2 unchanged", "n3 unchanged");
        await cluster.ExpectAsync(1, $"clusterctl pki user eve --role admin --ca ca --out eve; {Ask}", @"HTTP/\S+ 200");
        await cluster.ExpectAsync(1, $"clusterctl pki revoke --user eve --yes; {Ask}", @"HTTP/\S+ 401", "was revoked");
        await cluster.RunAsync(1, """
            cp /etc/cluster/pki/n1.crt . && clusterctl pki renew n1.crt --ca ca --out new
            mv new/n1.crt new/n1.key /etc/cluster/pki
            sleep 2; clusterctl pki revoke n1.crt --yes; sleep 5
            """);

        await cluster.HealthyAsync();
        Assert.False(held.Lost.IsCancellationRequested);
        AssertNoneWasFenced(cluster);
    }

    /// <summary>docs/operating/network.md; the BMCs' network serves as the second one.</summary>
    [Fact]
    public async Task A_running_cluster_gets_a_second_network()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);

        await OnEachAsync(cluster, node => $"""
            sed -i 's/"10.0.0.{node}:7100"/&, "10.80.9.{node}:7100"/' /etc/cluster/clusterd.yaml
            await systemctl reload clusterd
            await clusterctl nodes set n{node} --address 10.0.0.{node}:7100 --address 10.80.9.{node}:7100
            await command clusterctl status
            """);

        await cluster.RunAsync(1, "await shows '10.80.9.2:7100 +standby +[0-9]+ ms ago' clusterctl links");
        AssertNoneWasFenced(cluster);
    }

    /// <summary>docs/operating/engines.md, and how docs/operating/nodes.md stops a whole cluster.</summary>
    [Fact]
    public async Task A_cluster_is_stopped_and_moves_to_the_other_engine()
    {
        await using ManualCluster cluster = await ManualCluster.InstallAsync(package);
        ulong before = await cluster.TokenAsync();

        await OnEachAsync(cluster, _ => "systemctl stop lockd");
        await cluster.RunAsync(1, "clusterctl backup cluster.backup; await clusterctl leave n1 --force");
        await cluster.RunAsync(2, "await clusterctl leave n2 --force");
        await OnEachAsync(cluster, _ => "systemctl stop clusterd");
        await OnEachAsync(cluster, node => $$"""
            echo 'consensus: { engine: dotnext }' >> /etc/cluster/clusterd.yaml
            mv /var/lib/cluster /var/lib/cluster.old
            clusterctl restore cluster.backup --data-dir /var/lib/cluster --node n{{node}} --stopped n1,n2,n3 --who ada \
                --engine dotnext --yes prod
            """);
        await OnEachAsync(cluster, _ => "systemctl start clusterd lockd");

        await cluster.RunAsync(1, "await shows 'prod: healthy.*engine dotnext' clusterctl status");
        Assert.True(await cluster.TokenAsync() > before);
        AssertNoneWasFenced(cluster);
    }

    private static async Task OnEachAsync(ManualCluster cluster, Func<int, string> commands)
    {
        foreach (int node in s_nodes)
        {
            await cluster.RunAsync(node, commands(node));
        }
    }

    private static void AssertNoneWasFenced(ManualCluster cluster) =>
        Assert.All(s_nodes, node => Assert.Equal(["on"], cluster.Machines.Power(node).Done));
}
