using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Release;

/// <summary>What the package does on each node of a cluster of the latest release, while both lock managers are in use.</summary>
[Tier(Tier.Default)]
public sealed class UpgradeInPlaceTests
{
    [Fact]
    public async Task Each_node_of_the_latest_release_is_upgraded_and_keeps_its_incarnation_and_locks()
    {
        string version = typeof(UpgradeInPlaceTests).Assembly.GetName().Version!.ToString(3);
        await using WorkingCluster cluster = new(3, (await ReleasedBuild.GetAsync(ReleaseHistory.Latest)).Programs);
        await Task.WhenAll(cluster.Nodes.Select(node => node.InstallDaemonAsync()));
        await cluster.StartAsync();
        string[] incarnations = await IncarnationsAsync(cluster);

        foreach (Node node in cluster.Nodes)
        {
            Assert.DoesNotContain($"version=\"{version}", await BuildOfAsync(node), StringComparison.Ordinal);
            await cluster.KeepLocksAsync(node, () => node.UpgradeInPlaceAsync(ProgramSet.Current));
            Assert.Contains($"version=\"{version}", await BuildOfAsync(node), StringComparison.Ordinal);
        }

        Assert.Equal(incarnations, await IncarnationsAsync(cluster));
        await cluster.StopAndAuditAsync();
    }

    private static async Task<string> BuildOfAsync(Node node) => (await node.GetTextAsync("/metrics")).Split('\n')
        .Single(line => line.StartsWith("cluster_build_info{", StringComparison.Ordinal));

    private static async Task<string[]> IncarnationsAsync(WorkingCluster cluster) =>
        [.. (await cluster.Nodes[0].GetAsync("/v1/nodes")).Items("nodes").Select(node => node.Row("name", "incarnation"))];
}
