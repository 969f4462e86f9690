using System.Text.Json.Nodes;
using Cluster.Tests.Support.Kubernetes;

namespace Cluster.Api.Server.Tests.Workload;

/// <summary>The checks on which the tests under real kubelets rely can fail.</summary>
public sealed class FailoverWatchTests
{
    private const string Early = "the workload was released while its machine had power";

    [Theory]
    [InlineData(false)]
    [InlineData(false, "n1 a", "n1 a", "n2 b", "n2 b", "n1 c")]
    [InlineData(true, "n1 a", "n2 b", "n1 a")]
    [InlineData(true, "n1 a", "n1 b", "n1 a", "n1 b", "n1 b")]
    public void A_writer_overlaps_if_it_writes_after_a_later_one(bool overlaps, params string[] lines)
    {
        using TemporaryFolder folder = new();
        File.WriteAllLines(folder["log"], lines);

        Assert.Equal(overlaps, new SharedLog(folder.Path, "log").HasOverlap);
    }

    /// <summary>A worker's name stands for a write of its pod.</summary>
    [Theory]
    [InlineData("n1 off taint move on n2 untaint", "")]
    [InlineData("n1 taint off move on n2 untaint", Early)]
    [InlineData("n1 move off taint on n2 untaint", Early)]
    [InlineData("n1 off taint on move n2 untaint", "the machine was powered on before its pod was deleted")]
    [InlineData("n1 off taint move on n2 n1 n2 untaint", "two pods wrote at once")]
    public async Task A_step_out_of_order_stays_a_fault_though_the_failover_ends(string steps, string fault)
    {
        using TemporaryFolder folder = new();
        List<string> orders = ["on", "off", "on"];
        (JsonNode pod, string taints) = (PodOn("n1"), "");
        FailoverWatch watch = new(
            pod,
            new SharedLog(folder.Path, "log"),
            () => orders,
            () => Task.FromResult<JsonNode?>(pod),
            () => Task.FromResult(JsonNode.Parse($$"""{ "spec": { "taints": [{{taints}}] } }""")!),
            _ => { });

        foreach (string step in steps.Split(' '))
        {
            Action take = step switch
            {
                "off" or "on" => () => orders.Add(step),
                "taint" => () => taints = """{ "key": "node.kubernetes.io/out-of-service" }""",
                "untaint" => () => taints = "",
                "move" => () => pod = PodOn("n2"),
                _ => () => File.AppendAllLines(folder["log"], [$"{step} writer"]),
            };
            take();
            await watch.LookAsync();
        }

        Assert.True(await watch.RunAsync(Eventually.Deadline, TestContext.Current.CancellationToken));
        Assert.Equal(fault, string.Join("; ", watch.Faults));
    }

    private static JsonNode PodOn(string worker) =>
        JsonNode.Parse($$"""{ "metadata": { "uid": "on-{{worker}}" }, "spec": { "nodeName": "{{worker}}" } }""")!;
}
