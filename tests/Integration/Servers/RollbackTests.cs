using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The manual's upgrade with the packages of the latest release and of this checkout.</summary>
[Tier(Tier.Full)]
public sealed class RollbackTests(DebianPackage package)
{
    /// <summary>One service stays on n3. The other is on n2, which fails.</summary>
    private const string Services = """
        services:
          stays: { resources: [{ unit: stays.service }], prefer: [n3] }
          moves: { resources: [{ agent: IPaddr2, parameters: { ip: 10.0.0.100, cidr_netmask: 24 } }], prefer: [n2, n1] }
        """;

    private const string HasAddress = "shows 10.0.0.100/24 ip address";
    private const string Invocation = "systemctl is-active stays; systemctl show --property=InvocationID stays";

    private readonly string[] _page = ManualPage.Commands("docs/operating/upgrade.md");

    private string Forward => _page[1].With("clusterd_NEWER_amd64.deb", "newer.deb");

    private string Back => _page[4].With("clusterd_OLDER_amd64.deb", "older.deb");

    [Fact]
    public async Task An_upgrade_is_tried_through_a_failover_taken_back_repeated_and_finalized()
    {
        ServerRoom.Require();
        string newer = await package.GetAsync();
        string older = await ReleasedPackage.GetAsync(ReleaseHistory.Latest);
        await using ServerRoom room = await ServerRoom.StartAsync(3, inContainers: true);
        ServerCluster cluster = new(room);
        try
        {
            await room.RunAsync($"dpkg-deb --raw-extract '{newer}' newer && dpkg-deb -Znone --build newer host/newer.deb");
            await cluster.InstallAsync(older);
            await room.RunAsync($"cp host/{await cluster.PackAsync("")} host/older.deb");
            await FollowPageAsync(cluster);
        }
        catch
        {
            room.Log(string.Concat(await Task.WhenAll(room.Servers.Select(server => server.LogsAsync()))));
            throw;
        }
    }

    /// <summary>Checks that the daemons run the programs that were installed.</summary>
    private static async Task InstallAsync(ServerCluster cluster, string commands, params IEnumerable<Server> servers)
    {
        foreach (Server server in servers)
        {
            await server.ExpectAsync($"cd {ServerRoom.HostFolder}\n{commands}", "Setting up clusterd");
            await server.RunAsync("""
                for unit in clusterd lockd cluster-services; do
                  program=/usr/lib/clusterd/${unit/cluster-services/clusterctl}
                  test "/proc/$(systemctl show --value --property=MainPID $unit)/exe" -ef $program
                done
                await command clusterctl lock probe -- true
                sync
                """);
            await cluster.HealthyAsync();
        }
    }

    private async Task FollowPageAsync(ServerCluster cluster)
    {
        (Server n1, Server n2, Server n3) = (cluster.N1, cluster.N2, cluster.N3);
        await cluster.ConsentAsync("""
            printf '[Service]\nExecStart=sleep infinity\n' > /etc/systemd/system/stays.service
            systemctl enable --now cluster-services
            """);
        await n1.RunAsync("cat > services.yaml; clusterctl service apply -f services.yaml --wait", answer: Services);
        LockWriters writers = await LockWriters.StartAsync(cluster, n3);
        string invocation = await n3.RunAsync(Invocation);
        ClusterDocument before = await cluster.StatusAsync("");

        await n1.RunAsync(_page[0]);
        await InstallAsync(cluster, Forward, n1);
        bool raisesLevel = ReleasedBuild.IsOfLowerLevel(ReleaseHistory.Latest);
        await n1.ExpectAsync(
            _page[2], raisesLevel ? "held by .* waits for the upgrade of n2, n3" : "held by .* no node supports a higher one");
        await InstallAsync(cluster, Forward, n2, n3);

        await n2.RunAsync(HasAddress);
        n2.Power.Hang();
        await n1.RunAsync($"await {HasAddress}");
        await n2.NextBootAsync();
        await cluster.HealthyAsync();
        ulong returned = (await cluster.NodeAsync(n2)).Incarnation;

        await InstallAsync(cluster, Back, n1, n2, n3);
        Assert.Equal(before.Version, (await cluster.StatusAsync("")).Version);
        await InstallAsync(cluster, Forward, n3, n2, n1);
        Assert.Equal(before.FeatureLevel, (await cluster.StatusAsync("")).FeatureLevel);
        await n1.ExpectAsync(_page[3], $"feature level {FeatureLevels.Understood};");

        if (raisesLevel)
        {
            await n3.ExpectAsync(
                $"cd {ServerRoom.HostFolder}; if {Back.Split('\n')[0]} 2>&1; then exit 1; fi; dpkg --status clusterd",
                "because it is too old",
                "Status: install ok installed",
                $"Version: {(await cluster.StatusAsync("")).Version}");
        }
        else
        {
            await InstallAsync(cluster, Back, n3);
            await InstallAsync(cluster, Forward, n3);
        }

        await n3.RunAsync("clusterd --config /etc/cluster/clusterd.yaml --restart --check");

        await cluster.HealthyAsync();
        await writers.WritesAsync(n3);
        Assert.Equal(["n3"], writers.Turns);
        Assert.Equal(invocation, await n3.RunAsync(Invocation));
        Assert.Same(n1, await cluster.OnlyServerAsync(HasAddress));
        Assert.Equal(["n2"], (await cluster.FencesAsync()).Select(operation => operation.Node).Distinct());
        Assert.Equal(
            [before.Nodes[0].Incarnation, returned, before.Nodes[2].Incarnation],
            (await cluster.StatusAsync("")).Nodes.Select(node => node.Incarnation));
    }
}
