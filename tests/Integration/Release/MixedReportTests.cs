using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary><c>clusterctl report</c> in the middle of an upgrade.</summary>
[Tier(Tier.Full)]
public sealed class MixedReportTests
{
    [Fact]
    public async Task Nodes_of_an_older_release_are_named_as_missing()
    {
        using var folder = new TemporaryFolder();
        await using WorkingCluster cluster = new(3, (await ReleasedBuild.GetAsync(ReleaseHistory.V070)).Programs);
        await Task.WhenAll(cluster.Nodes.Select(node => node.InstallDaemonAsync()));
        await cluster.StartAsync();
        Node upgraded = cluster.Nodes[0];
        await cluster.KeepLocksAsync(upgraded, () => upgraded.UpgradeInPlaceAsync(ProgramSet.Current));

        string output = await ProgramSet.Current.CtlAsync([.. upgraded.Endpoint, "report", folder["report.tar.gz"]]);

        Assert.Matches(@"n1: \d+ log lines", output);
        Assert.Matches("n2: missing: its daemon is older", output);
        Assert.Matches("n3: missing: its daemon is older", output);
        await cluster.StopAndAuditAsync();
    }
}
