using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using GroupWaitKinds = Cluster.Membership.GroupWaitKinds;

namespace Cluster.Api.Server.Tests;

public sealed class GroupWaitTests
{
    [Fact]
    public void A_wait_for_quorum_has_the_text_that_a_released_clusterctl_matches() =>
        Assert.Equal("quorum", new Membership.GroupWait(GroupWaitKinds.Quorum).Text);

    [Theory]
    [InlineData(GroupWaitKinds.Quorum, "quorum", "continues by itself")]
    [InlineData(GroupWaitKinds.AllNodes, "all-nodes", "continues by itself")]
    [InlineData(GroupWaitKinds.Fencing, "fencing", "proven stopped")]
    [InlineData(GroupWaitKinds.Ack, "ack", "are recovering")]
    [InlineData(GroupWaitKinds.EndOfProcess, "end-of-process", "kill it")]
    [InlineData(GroupWaitKinds.Operator, "an-operator", "start that node")]
    public async Task Each_kind_of_wait_has_its_label_and_its_remedy_whatever_its_text(string kind, string label, string remedy)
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
            WaitsFor = ["reworded", "ack1 to come back"],
            Waits = [new(kind, "reworded"), new(GroupWaitKinds.TwoNode, "ack1 to come back")],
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
