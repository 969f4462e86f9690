using Cluster.Integration.Tests.Setup;

namespace Cluster.Integration.Tests.Servers;

[Tier(Tier.Full)]
public sealed class Debian13Tests(DebianPackage package)
{
    [Fact]
    public async Task The_package_installs_by_the_manual_and_fails_over()
    {
        await using SharedServers servers = new(package) { Image = ServerImage.Debian13 };
        await servers.RunAsync(
            async cluster =>
            {
                await cluster.N1.ExpectAsync("cat /etc/debian_version", @"^13\.");
                await InstalledClusterTests.FailOverAsync(cluster);
            },
            "n2");
    }
}
