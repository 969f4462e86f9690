using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Tests;

public sealed class PeerFindingsTests
{
    [Fact]
    public async Task A_finding_of_one_peer_arrives_although_another_fails()
    {
        AttentionDocument[] own = [.. PathAdvice.Own("n3", new() { HasLostLockd = true }, id => $"n{id}")];
        string answer = JsonSerializer.Serialize(own, ApiJson.Default.IReadOnlyListAttentionDocument);
        PeerFindings findings = new(
            () => Task.FromResult<uint[]>([2, 3]),
            (node, _) => node == 3 ? Task.FromResult(answer) : throw new InspectionException("no connection"));

        await findings.RefreshAsync(default);

        await Eventually.Holds(() => findings.Found is [{ Subject: "n3", Cause: AttentionCauses.LockdMissing }], "the finding");
    }

    [Theory]
    [InlineData(false, false, "", true)]
    [InlineData(true, false, "", false)]
    [InlineData(false, true, "", true)]
    [InlineData(false, false, "none", false)]
    public async Task Only_a_node_in_service_misses_its_lockd(bool drains, bool isMaintained, string label, bool isNamed)
    {
        FakeCluster cluster = BadStates.Make("lost lockd");
        Dictionary<string, string> labels = new() { ["lockd"] = label };
        cluster.Nodes[0] = cluster.Nodes[0] with { Draining = drains, Maintenance = isMaintained, Labels = labels };

        ClusterDocument seen = await cluster.ReadAsync(default);

        Assert.Equal(isNamed, seen.Attention.Any(item => item.Cause == AttentionCauses.LockdMissing));
    }
}
