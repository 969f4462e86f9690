using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests;

/// <summary>Real daemons fence through Redfish, over TLS with a pinned certificate, as an account that may do no more than that.</summary>
[Tier(Tier.Full)]
public class RedfishFencingTests
{
    [Fact]
    public async Task A_node_that_hangs_is_observed_off_and_comes_back_as_a_new_incarnation()
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { BmcProtocol = BmcProtocol.Redfish });
        ClusterDocument before = await cluster.AllUpAsync();
        NodeDefinition victim = cluster.Nodes[2];
        NodeDefinition[] survivors = [cluster.Nodes[0], cluster.Nodes[1]];
        victim.Power.Hang();

        await cluster.UntilAsync(
            "n3 was fenced with evidence and is up again",
            survivors,
            seen => seen.Nodes.Single(node => node.Name == "n3") is { State: NodeState.Up } back
                && back.Incarnation > before.Nodes.Single(node => node.Name == "n3").Incarnation);
        string history = await cluster.GetTextAsync(survivors[0], "/v1/fencing/operations");
        Assert.Contains("observed-off", history, StringComparison.Ordinal);
        Assert.Contains("bmc-n3", history, StringComparison.Ordinal);
        Assert.DoesNotContain(LocalCluster.BmcPassword, history, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(BmcTrouble.WrongPassword, "authentication")]
    [InlineData(BmcTrouble.Unreachable, "unreachable")]
    [InlineData(BmcTrouble.StaysOn, "still-on")]
    public async Task A_service_that_fails_never_counts_as_success(BmcTrouble trouble, string failure)
    {
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(
            options => options with { BmcProtocol = BmcProtocol.Redfish, BmcTrouble = trouble, AttemptDeadline = "3s" });
        NodeDefinition victim = cluster.Nodes[2];
        NodeDefinition[] survivors = [cluster.Nodes[0], cluster.Nodes[1]];
        victim.Power.Hang();

        ClusterDocument document = await cluster.UntilAsync(
            $"two attempts have failed with {failure}",
            survivors,
            seen => seen.OpenFenceOperations.Any(operation => operation.Attempts.Count(attempt => attempt.Failure == failure) >= 2));
        Assert.Equal(NodeState.Down, document.Nodes.Single(node => node.Name == "n3").State);
        Assert.DoesNotContain(LocalCluster.BmcPassword, await cluster.GetTextAsync(survivors[0], "/v1/fencing/operations"), StringComparison.Ordinal);
    }
}
