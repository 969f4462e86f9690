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

        JsonNode? change = await RunAsync(Eventually.Deadline, () => false);

        Assert.Equal(drains, (bool?)change?["draining"] == true);
        Assert.Equal(announced, (string?)change?["labels"]?["kubernetes-replacing"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_deleted_pod_waits_for_a_slow_API_server_to_learn_that_its_Node_is_not_selected(bool isDeleted)
    {
        Server.Put(
            "/apis/apps/v1/namespaces/locks/daemonsets/locks-cluster",
            """{ "spec": { "template": { "spec": { "nodeSelector": { "locks": "yes" } } } } }""");
        TaskCompletionSource answers = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Server.Faults.AnswersAfter = answers.Task;

        // It is asked at the limit, so the server answers only after that.
        JsonNode? change = await RunAsync(TimeSpan.FromMilliseconds(10), () => isDeleted && answers.TrySetResult());

        Assert.Equal(isDeleted, (bool?)change?["draining"] == true);
    }

    /// <returns>What the hook has changed of its member.</returns>
    private async Task<JsonNode?> RunAsync(TimeSpan limit, Func<bool> isPodDeleted)
    {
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
            Limit = limit,
            IsPodDeleted = isPodDeleted,
        };

        await hook.RunAsync(() => new Enrollment("n1", self, self, "", "", ""), CancellationToken.None);

        return changes.SingleOrDefault();
    }
}
