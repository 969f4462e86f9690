using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests;

/// <summary>The fence devices are in the daemons' files, so only a node's peers have probed the paths to it.</summary>
public sealed class OwnReadinessTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_learns_from_its_peers_whether_it_can_be_fenced(bool isBroken)
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(
            options => isBroken ? options with { BmcTrouble = BmcTrouble.WrongPassword } : options);
        NodeDefinition n1 = cluster.Nodes[0];
        FenceReadiness expected = isBroken ? FenceReadiness.NotReady : FenceReadiness.Ready;

        await cluster.UntilAsync($"n1 shows itself as {expected}", [n1], seen => seen.Nodes[0].Readiness == expected);
        await Eventually.Holds(
            async () => await RunningCluster.TryCtlAsync(n1, "readiness", "n1") is var shown
                && shown.ExitCode == (isBroken ? 4 : 0) && shown.Output.Contains("bmc-n1 from n2", StringComparison.Ordinal),
            "clusterctl to show the probe of n2");
        await Eventually.Holds(
            async () => (await cluster.GetTextAsync(n1, "/metrics"))
                .Contains($"cluster_fence_readiness{{node=\"n1\"}} {(int)expected}", StringComparison.Ordinal),
            "the metric to agree");
    }
}
