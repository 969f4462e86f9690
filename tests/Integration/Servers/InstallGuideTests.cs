namespace Cluster.Integration.Tests.Servers;

[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class InstallGuideTests(SharedServers servers)
{
    /// <summary><see cref="ServerCluster.InstallAsync"/> types the commands, and the fixture checks the result.</summary>
    [Fact]
    public Task The_installation_guide_makes_a_healthy_cluster_and_fences_no_node() => servers.RunAsync(_ => Task.CompletedTask);
}
