using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

public sealed class GroupWaitTests
{
    [Theory]
    [InlineData("quorum", "quorum", "continues by itself")]
    [InlineData("all nodes: n3 not seen since the cluster started", "all-nodes", "continues by itself")]
    [InlineData("fencing of n3 (requires at least observed-off)", "fencing", "proven stopped")]
    [InlineData("ack of n2 (member 7)", "ack", "are recovering")]
    [InlineData("end of process 22 on n2 (holding locks of member 7) or fencing of n2", "end-of-process", "kill it")]
    [InlineData("an operator: n3 has not been seen since the cluster started", "an-operator", "start that node")]
    public async Task Each_kind_of_wait_has_its_label_and_its_remedy(string wait, string label, string remedy)
    {
        var cluster = new FakeCluster();
        cluster.Groups.Add(new GroupDocument
        {
            Name = "locks",
            Url = "/v1/groups/locks",
            State = GroupState.Stopped,
            Generation = 3,
            RequiredEvidence = Evidence.ObservedOff,
            Members = [],
            Departed = [],
            WaitsFor = [wait],
        });
        using var meter = new Meter("Waits");
        using var collector = new MetricsCollector(NullLogger<MetricsCollector>.Instance, each => each == meter);
        var metrics = new ClusterMetrics(cluster, meter);

        await metrics.RefreshAsync(default);

        string set = Assert.Single(
            collector.Text().Split('\n'),
            line => line.StartsWith("cluster_group_waits{", StringComparison.Ordinal) && line.EndsWith('1'));
        Assert.Contains($"for=\"{label}\"", set, StringComparison.Ordinal);
        AttentionDocument item = Assert.Single(metrics.Document!.Attention, each => each.Cause == AttentionCauses.GroupWaiting);
        Assert.Contains(remedy, item.Remedy, StringComparison.Ordinal);
    }
}
