using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Services;

/// <summary>Debian's IPaddr2, from a configuration that Debian's pcs has written.</summary>
public sealed class FloatingAddressTests(ITestOutputHelper output)
{
    private const string Agent = "/usr/lib/ocf/resource.d/heartbeat/IPaddr2";

    private const string Corosync = """
        totem {
            version: 2
            cluster_name: dev
        }
        nodelist {
            node {
                ring0_addr: 10.80.0.1
                name: n1
                nodeid: 1
            }
            node {
                ring0_addr: 10.80.0.2
                name: n2
                nodeid: 2
            }
            node {
                ring0_addr: 10.80.0.3
                name: n3
                nodeid: 3
            }
        }
        quorum {
            provider: corosync_votequorum
        }

        """;

    [Fact]
    public async Task An_imported_address_outlives_its_supervisor_moves_by_order_and_fails_over_after_the_evidence()
    {
        Assert.SkipUnless(Programs.Installed("pcs", "cibadmin"), Programs.Missing("pcs", "cibadmin"));
        Assert.SkipUnless(File.Exists(Agent), "not installed: resource-agents");
        using TemporaryFolder folder = new();
        string services = await ImportAsync(folder);
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output, each => each with { Tolerance = null });
        (ServiceHost n2, ServiceHost n3) = (cluster.N2, cluster.N3);

        await cluster.OrderAsync("service", "apply", "-f", services, "--wait");
        Assert.Equal(["n2"], cluster.Holders);
        await cluster.ReachAsync(n2);

        // The end of the supervisor is no evidence.
        await cluster.EndSupervisorAsync(n2, "KILL");
        await ServiceCluster.DwellAsync();
        await cluster.ReachAsync(n2);
        await cluster.AdoptAsync(n2);
        Assert.Equal(["n2"], cluster.Route);

        await cluster.OrderAsync("service", "move", "web", "n3", "--wait");
        Assert.Equal(["n3"], cluster.Holders);
        await cluster.ReachAsync(n3);
        await cluster.AssertNoFencingAsync();

        n3.Hang();
        await cluster.UntilRunningOnAsync(n2);
        await cluster.ReachAsync(n2);
        await cluster.AssertMovedAfterAsync(n3, Evidence.ObservedOff);
        Assert.Equal(["n2", "n3", "n2"], cluster.Route);
    }

    [Theory]
    [InlineData("front")]
    [InlineData("switch")]
    [Tier(Tier.Full)]
    public async Task An_address_on_a_link_that_goes_down_is_removed_there_and_moves_without_a_fence(string end)
    {
        Assert.SkipUnless(File.Exists(Agent), "not installed: resource-agents");
        using TemporaryFolder folder = new();
        await using ServiceCluster cluster = await ServiceCluster.StartAsync(output);
        foreach (ServiceHost host in cluster.Hosts)
        {
            await IpAsync(host, "link add front up type veth peer name switch");
            await IpAsync(host, "link set switch up");
            await IpAsync(host, $"address add 10.89.0.{host.Node.Id}/24 dev front");
        }

        await File.WriteAllTextAsync(
            folder["web.yaml"],
            "services: { web: { resources: [{ agent: IPaddr2, parameters: { ip: 10.89.0.50 } }], prefer: [n2, n3], "
                + "checkEvery: 1s, restarts: 0 } }",
            TestContext.Current.CancellationToken);
        await cluster.OrderAsync("service", "apply", "-f", folder["web.yaml"], "--wait");
        Assert.Contains("10.89.0.50", await IpAsync(cluster.N2, "address"), StringComparison.Ordinal);

        await IpAsync(cluster.N2, $"link set {end} down");

        await cluster.UntilAsync("web to run on n3", web => web is { State: ServiceState.Running, Node: "n3" });
        Assert.DoesNotContain("10.89.0.50", await IpAsync(cluster.N2, "address"), StringComparison.Ordinal);
        await cluster.AssertNoFencingAsync();

        Task<string> IpAsync(ServiceHost host, string words) => RunAsync("ip", ["-n", host.Inside.Name, .. words.Split(' ')]);
    }

    /// <returns>The path of <c>services.yaml</c>.</returns>
    private async Task<string> ImportAsync(TemporaryFolder folder)
    {
        (string cib, string corosync, string imported) = (folder["cib.xml"], folder["corosync.conf"], folder["imported"]);
        await File.WriteAllTextAsync(corosync, Corosync, TestContext.Current.CancellationToken);
        await RunAsync(
            "pcs", "-f", cib, "resource", "create", "address", "ocf:heartbeat:IPaddr2", $"ip={ServiceHost.Address}",
            "cidr_netmask=24", "op", "monitor", "interval=2s", "--group", "web");
        await RunAsync("pcs", "-f", cib, "constraint", "location", "web", "prefers", "n2=100");
        await RunAsync(ProgramPaths.Clusterctl, "import", "--corosync", corosync, "--cib", cib, "--out", imported);
        return Path.Combine(imported, "services.yaml");
    }

    private async Task<string> RunAsync(string program, params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, Eventually.Deadline);
        output.WriteLine($"{program} {string.Join(' ', arguments)}\n{result.Output}{result.Error}");
        Assert.True(result.ExitCode == 0, $"{program} has exited with {result.ExitCode}: {result.Error}");
        return result.Output;
    }
}
