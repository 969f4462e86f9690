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

    [Fact]
    public async Task The_part_of_a_release_that_masks_no_service_is_masked_by_a_current_daemon_or_clusterctl()
    {
        using var folder = new TemporaryFolder();
        ProgramSet released = (await ReleasedBuild.GetAsync(ReleaseHistory.V080)).Programs;
        await using Node old = new(1, folder.Path, released);
        await using Node upgraded = new(2, folder.Path, ProgramSet.Current);
        old.Configure([old], StoredDataRecorder.Configuration());
        await old.StartDaemonAsync();
        await old.AdmitAsync(upgraded);
        await using Service supervisor = StoredServiceTests.Supervise(old, folder);
        await StoredServiceTests.UntilSupervisedAsync(old);
        string file = folder.Secret("db.yaml", """
            services: { db: { restarts: 0, resources: [{ start: /bin/cat planted, stop: /bin/true, check: /bin/false }] } }
            """);
        await old.CtlAsync("service", "apply", "-f", file, "--who", "operator");
        await old.UntilAsync("/v1/services/db", "the service to fail", service => service.Text("state") == "failed");

        Assert.Contains("cat: planted", await ReportAsync(released, old), StringComparison.Ordinal);
        Assert.DoesNotContain("planted", await ReportAsync(released, upgraded), StringComparison.Ordinal);
        Assert.DoesNotContain("planted", await ReportAsync(ProgramSet.Current, old), StringComparison.Ordinal);

        async Task<string> ReportAsync(ProgramSet programs, Node asked)
        {
            File.Delete(folder["report.tar.gz"]);
            Assert.Matches(@"n1: \d+ log lines", await programs.CtlAsync([.. asked.Endpoint, "report", folder["report.tar.gz"]]));
            return await Command.RunAsync("tar", "-xzOf", folder["report.tar.gz"]);
        }
    }
}
