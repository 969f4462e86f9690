namespace Cluster.Integration.Tests.Servers;

/// <summary><c>clusterctl report</c> with the real journal, under the units of the package.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class InstalledReportTests(SharedServers servers)
{
    [Fact]
    public Task One_server_collects_what_a_fenced_one_logged_before_its_reboot() => servers.RunAsync(
        async cluster =>
        {
            await cluster.N2.RunAsync("echo 'about to hang' >/dev/kmsg; sleep 2; journalctl --sync; sync");
            cluster.N2.Power.Hang();
            await cluster.N2.NextBootAsync();
            await cluster.N2.RunAsync("await command clusterctl lock probe -- true");

            await cluster.N1.ExpectAsync(
                """
                cd "$(mktemp -d)"
                command clusterctl report
                tar -xzf report-*.tar.gz --strip-components=1
                grep -E 'about to hang|new boot' timeline.txt
                grep -m1 'n2 lockd:' timeline.txt
                """,
                @"n3: \d+ log lines", "why: ", "the last lines of n2", "n2 kernel: about to hang", "n2 --- new boot");
        },
        fenced: "n2");
}
