using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

/// <summary>The series of all nodes together are linear in their number.</summary>
public sealed class LargeMetricsTests
{
    [Fact]
    public async Task Ten_times_the_nodes_export_at_most_ten_times_the_series()
    {
        (int voter, int learner) = ((await ScrapeAsync(100, "n2")).Length, (await ScrapeAsync(100, "n9")).Length);
        (int bigVoter, int bigLearner) = ((await ScrapeAsync(1000, "n2")).Length, (await ScrapeAsync(1000, "n9")).Length);

        TestContext.Current.TestOutputHelper?.WriteLine($"voter: {voter}, {bigVoter}; learner: {learner}, {bigLearner}");
        Assert.Equal(learner, bigLearner);
        Assert.InRange(bigVoter, 9 * voter, 10 * voter);
    }

    [Fact]
    public async Task A_learner_of_a_small_cluster_exports_what_a_voter_does()
    {
        (string[] voter, string[] learner) = (await ScrapeAsync(32, "n2"), await ScrapeAsync(32, "n9"));

        Assert.Contains("""cluster_node_state{node="n32",state="down"} 1""", learner);
        Assert.Equal(voter.Length, learner.Length);
        Assert.All(voter.Except(learner), own => Assert.Matches("^cluster_(build_info|lock).*n2\"", own));
        Assert.All(learner.Except(voter), own => Assert.Matches("^cluster_(build_info|lock).*n9\"", own));
    }

    [Theory]
    [InlineData(
        "n2",
        """cluster_node_state{node="n1000",state="down"} 1""",
        """cluster_fence_open_failures{node="n1000"} 1""",
        "cluster_metrics_dropped_measurements_total 0")]
    [InlineData(
        "n9",
        """cluster_node_state{node="n9",state="up"} 1""",
        """cluster_peer_connected{peer="n1"} 1""",
        """cluster_group_members{group="default"} 700""",
        """cluster_fence_path_wrong{node="n10",source="cluster"} 1""")]
    public async Task What_alerts_need_is_still_exported(string node, params string[] series) =>
        Assert.Empty(series.Except(await ScrapeAsync(1000, node)));

    /// <summary>The worst case: a group, a link, an unusable device and a path in the file for every node.</summary>
    private static async Task<string[]> ScrapeAsync(int size, string self)
    {
        FakeCluster cluster = LargeClusters.Of(size, dead: size * 3 / 10);
        cluster.Self = self;
        cluster.Groups.AddRange(cluster.Nodes.Select(node => LargeClusters.Group($"of-{node.Name}", [node], [])));
        using var meter = new Meter(nameof(LargeMetricsTests));
        using var collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, each => each == meter);
        ForEachNode("cluster.peer.connected", node => [new("peer", node)]);
        ForEachNode("cluster.fence.device.trouble", node => [new("device", $"bmc-{node}")]);
        ForEachNode("cluster.fence.path.wrong", node => [new("node", node), new("source", node == "n10" ? "cluster" : "file")]);
        using var scrape = new MetricsScrape(collector, new(cluster, meter), new(cluster, meter, collector));
        var text = new ArrayBufferWriter<byte>();
        await scrape.WriteAsync(text, TestContext.Current.CancellationToken);
        string[] lines = Encoding.UTF8.GetString(text.WrittenSpan).Split('\n');
        return [.. lines.Where(line => line.StartsWith("cluster_", StringComparison.Ordinal))];

        void ForEachNode(string name, Func<string, KeyValuePair<string, object?>[]> labels) =>
            meter.CreateObservableGauge(name, () => cluster.Nodes.Select(node => new Measurement<int>(1, labels(node.Name))));
    }
}
