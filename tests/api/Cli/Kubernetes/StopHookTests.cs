using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Api.Server.Tests.Workload;
using Cluster.Fencing.Kubernetes;
using Cluster.Tests.HttpSimulator;

namespace Cluster.Api.Cli.Tests;

public sealed class StopHookTests : StandInCluster
{
    [Fact]
    public async Task Without_the_API_server_it_ends_within_the_grace_period_of_a_node_shutdown()
    {
        Server.Faults.Unavailable = int.MaxValue;
        RosterEntry self = new(1, "n1", "127.0.0.1:7100", "key");
        using KubeConnection kubernetes = new(new(Server.Address, Folder["ca"], Folder["token"]));
        using ApiClient own = new(Endpoint.Parse($"unix:{Folder["api.sock"]}"), new(null, null, null));
        using StringWriter output = new();
        StopHook hook = new(kubernetes, new("locks", "locks-cluster"), own, new RoundLog(output));

        await hook.RunAsync(() => new Enrollment("n1", self, self, "", "", ""), CancellationToken.None)
            .WaitAsync(TimeSpan.FromSeconds(8));

        Assert.Contains("Stopping without a drain", output.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("True", "", false, "11")]
    [InlineData("False", "node is shutting down", true, null)]
    [InlineData("Unknown", "", false, null)]
    public async Task It_drains_in_a_shutdown_and_announces_a_next_pod_only_on_a_Ready_Node(
        string status, string message, bool drains, string? announced)
    {
        SetReady(status, message);
        Server.Put("/apis/apps/v1/namespaces/locks/daemonsets/locks-cluster", """{ "spec": { "template": { "spec": {} } } }""");
        byte[] member = JsonSerializer.SerializeToUtf8Bytes(
            FakeCluster.Node(1, "n1", NodeState.Up) with { Version = "1" }, ApiJson.Default.NodeDocument);
        List<JsonNode?> changes = [];
        await using SmallHttpServer daemon = await SmallHttpServer.StartAsync(async http =>
        {
            if (http.Request.Method == "PATCH")
            {
                changes.Add(await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted));
            }

            http.Response.ContentType = "application/json";
            await http.Response.Body.WriteAsync(member, http.RequestAborted);
        });
        RosterEntry self = new(1, "n1", "127.0.0.1:7100", "key");
        using KubeConnection kubernetes = new(new(Server.Address, Folder["ca"], Folder["token"]));
        using ApiClient own = new(Endpoint.Parse($"http://{daemon.Address.Authority}"), new(null, null, null));
        StopHook hook = new(kubernetes, new("locks", "locks-cluster"), own, new RoundLog(TextWriter.Null))
        {
            Limit = Eventually.Deadline,
        };

        await hook.RunAsync(() => new Enrollment("n1", self, self, "", "", ""), CancellationToken.None);

        JsonNode? change = changes.SingleOrDefault();
        Assert.Equal(drains, (bool?)change?["draining"] == true);
        Assert.Equal(announced, (string?)change?["labels"]?["kubernetes-replacing"]);
    }
}
