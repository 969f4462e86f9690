using System.Net;
using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Kubernetes;
using Cluster.Transport.Tests;

namespace Cluster.Integration.Tests;

/// <summary>Daemons as on hosts, with the example's account and a real API server. The test acts as the kubelets.</summary>
[Tier(Tier.Full)]
public sealed class HostDaemonTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly KubeServer _kubernetes = new();
    private readonly Relay _relay;

    public HostDaemonTests() => _relay = new(new IPEndPoint(IPAddress.Loopback, _kubernetes.Port));

    public async ValueTask DisposeAsync()
    {
        await _relay.DisposeAsync();
        await _kubernetes.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_release_survives_a_silent_API_server_and_the_failure_of_the_leader_that_began_it()
    {
        await using RunningCluster cluster = await StartAsync(nodes: 5);
        NodeDefinition leader = await RegisterAsync(cluster);
        NodeDefinition[] others = [.. cluster.Nodes.Where(node => node != leader)];
        (NodeDefinition[] failing, NodeDefinition witness) = ([others[0], leader], others[1]);

        _relay.DropPackets();
        foreach (NodeDefinition node in failing)
        {
            node.Power.Hang();
            await StepAsync(cluster, witness, node, "delayed");
        }

        Assert.All(failing, node => Assert.False(node.Power.IsOn));
        Assert.Equal(5, (await PodsAsync()).Length);
        _relay.AcceptAgain();

        await cluster.AllUpAsync();
        Assert.Equal(others[1..].Select(node => node.Name), await PodsAsync());
        Assert.Equal(2, await CountTaintsAsync());
        foreach (NodeDefinition node in failing)
        {
            await ReportAsync(node, isReady: true);
            Assert.Equal(
                ["owed", "delayed", "checked", "tainted", "pods-deleted", "untainted"],
                await StepAsync(cluster, witness, node, "untainted"));
        }

        Assert.Equal(0, await CountTaintsAsync());
        await Eventually.Holds(
            async () => (await _kubernetes.ListAsync("api/v1/events?fieldSelector=source=clusterd")).Length == 12,
            "one Event for each step");
        string described = await _kubernetes.RunAsync("kubectl", "describe", "node", leader.Name);
        Assert.Contains("ReleasePodsDeleted", described, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_whose_Node_stays_NotReady_is_rebooted_and_its_pod_released()
    {
        await using RunningCluster cluster = await StartAsync(nodes: 3);
        NodeDefinition leader = await RegisterAsync(cluster);
        NodeDefinition witness = cluster.Nodes.First(node => node != leader);

        await ReportAsync(leader, isReady: false);
        await Task.Delay(TimeSpan.FromSeconds(25), TestContext.Current.CancellationToken);
        Assert.Empty(await cluster.LedgerAsync(witness));
        await Task.Delay(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);

        await StepAsync(cluster, witness, leader, "pods-deleted");
        await cluster.AllUpAsync();
        Assert.DoesNotContain(leader.Name, await PodsAsync());
        Assert.Contains("NotReady", Assert.Single(await cluster.LedgerAsync(witness)).Reason, StringComparison.Ordinal);
    }

    /// <summary>Waits for a step of a node's release, and returns all its steps.</summary>
    private static async Task<string[]> StepAsync(RunningCluster cluster, NodeDefinition asked, NodeDefinition node, string step)
    {
        string[] steps = [];
        await Eventually.Holds(
            async () =>
            {
                var release = (await cluster.LedgerAsync(asked)).SingleOrDefault(each => each.Node == node.Name)?.Release ?? [];
                steps = [.. release.Select(each => each.Step)];
                if (!steps.Contains(step))
                {
                    await Task.Delay(200, TestContext.Current.CancellationToken);
                    return false;
                }

                TestContext.Current.TestOutputHelper?.WriteLine(
                    string.Join('\n', release.Select(each => $"{each.At:HH:mm:ss.fff} {node.Name} {each.Step} {each.Detail}")));
                return true;
            },
            $"the step {step} of {node.Name}",
            () => string.Join(", ", steps));
        return steps;
    }

    private async Task<RunningCluster> StartAsync(int nodes)
    {
        Assert.SkipUnless(Programs.Installed([.. KubeServer.Needs]), Programs.Missing([.. KubeServer.Needs]));
        await _kubernetes.StartAsync();
        await _kubernetes.RunAsync("kubectl", "apply", "-f", $"{RepositoryLayout.Root}/helm/examples/host-daemons.yaml");
        await _kubernetes.RunAsync("kubectl", "create", "serviceaccount", "default");
        string token = await _kubernetes.RunAsync("kubectl", "create", "token", "clusterd", "-n", "kube-system");
        return await RunningCluster.StartAsync(options => options with
        {
            NodeCount = nodes,
            Timing = "wan",
            Tolerance = TimeSpan.Zero,
            WithLockd = false,
            WithWorkload = false,
            WithIdentities = true,
            MoreConfiguration = $"""
                kubernetes:
                  server: https://{_relay.EndPoint}
                  caFile: {_kubernetes.CaFile}
                  tokenFile: {_folder.Secret("token", token)}
                  fenceNotReadyAfter: 30s
                """,
        });
    }

    /// <summary>Gives each node a Node and a pod of its name, and returns the leader once that has seen them.</summary>
    private async Task<NodeDefinition> RegisterAsync(RunningCluster cluster)
    {
        NodeDefinition leader = cluster.Leader(await cluster.AllUpAsync());
        await cluster.UntilAsync(
            "the missing Nodes in the status",
            [leader],
            status => status.Attention.Count(item => item.Cause == "kubernetes") == cluster.Nodes.Count);
        await _kubernetes.ApplyAsync(string.Join('\n', cluster.Nodes.Select(node => $$"""
            ---
            { apiVersion: v1, kind: Node, metadata: { name: {{node.Name}} }, status: {{StatusOf(node, isReady: true)}} }
            ---
            apiVersion: v1
            kind: Pod
            metadata: { name: {{node.Name}} }
            spec: { nodeName: {{node.Name}}, containers: [{ name: db, image: db }] }
            """)));
        return cluster.Leader(await cluster.UntilAsync(
            "all Nodes to match", [leader], status => status.Attention.All(item => item.Cause != "kubernetes")));
    }

    private static string StatusOf(NodeDefinition node, bool isReady) => new JsonObject
    {
        ["nodeInfo"] = new JsonObject
        {
            ["bootID"] = File.ReadAllText(Path.Combine(node.Folder, "boot-id")).Trim(),
            ["systemUUID"] = node.SystemGuid.ToString(),
        },
        ["conditions"] = new JsonArray(new JsonObject { ["type"] = "Ready", ["status"] = isReady ? "True" : "Unknown" }),
    }.ToJsonString();

    private Task<string> ReportAsync(NodeDefinition node, bool isReady) => _kubernetes.RunAsync(
        "kubectl", "patch", "node", node.Name, "--subresource=status", "-p", $$"""{ "status": {{StatusOf(node, isReady)}} }""");

    private async Task<string[]> PodsAsync() =>
        [.. (await _kubernetes.ListAsync("api/v1/pods")).Select(pod => (string)pod["metadata"]!["name"]!)];

    private async Task<int> CountTaintsAsync() => (await _kubernetes.ListAsync("api/v1/nodes"))
        .Count(node => node["spec"]!.ToJsonString().Contains("out-of-service", StringComparison.Ordinal));
}
