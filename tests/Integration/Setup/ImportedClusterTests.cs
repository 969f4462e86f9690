using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Setup;

[Tier(Tier.Full)]
public sealed class ImportedClusterTests(DebianPackage package)
{
    [Fact]
    public async Task A_pacemaker_configuration_makes_a_cluster_that_fences_and_grants()
    {
        await using BareMachines machines = await BareMachines.StartAsync(package);
        int[] nodes = [1, 2, 3];
        machines.Write("corosync.conf", $$"""
            totem {
                version: 2
                cluster_name: prod
                transport: knet
            }
            nodelist {
            {{string.Concat(nodes.Select(Node))}}
            }
            quorum {
                provider: corosync_votequorum
            }

            """);
        machines.Write("stonith.sh", string.Concat(nodes.Select(Device)));

        await machines.RunAsync($"""
            clusterctl import --corosync corosync.conf --pcs stonith.sh --out imported
            clusterctl init -f imported/cluster.yaml --out prod {Failover.Timing}
            for n in n1 n2 n3; do clusterctl install prod/$n.share --ssh root@$n; done
            ssh root@n1 clusterctl device apply -f /etc/cluster/fencing.yaml --wait
            """);

        await Failover.CheckAsync(machines, "ipmi-n3");
    }

    private static string Node(int node) => $$"""
            node {
                ring0_addr: {{NamespaceNetwork.Address(node, 0)}}
                name: n{{node}}
                nodeid: {{node}}
            }

        """;

    private static string Device(int node) => $"""
        pcs stonith create --no-default-ops --force -- ipmi-n{node} fence_ipmilan \
          ip={NamespaceNetwork.BmcAddress(node)} lanplus=1 password={BareMachines.BmcPassword} pcmk_host_list=n{node} \
          username={BareMachines.BmcUser} \
          op \
            monitor interval=60s id=ipmi-n{node}-monitor-interval-60s;

        """;
}
