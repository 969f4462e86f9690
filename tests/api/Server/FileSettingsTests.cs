using Cluster.Api.Cli.Doctor;
using Cluster.Api.Cli.Doctor.Checks;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Settings;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>A daemon's file against the settings in force.</summary>
public sealed class FileSettingsTests
{
    private static readonly NodeNumbers s_nodes = new([]);

    [Theory]
    [InlineData("timing: { profile: wan, lease: 4500.5ms, clockRateBound: 1.1 }\nquorum: { twoNode: yes, waitForAll: no }", null)]
    [InlineData("", "timing: fast")]
    [InlineData("timing: lan", "timing: { lease: 900ms }")]
    [InlineData("timing: { leaseMs: 900 }", "timing: { lease: 0.9s }\nquorum: { lastManStanding: true }")]
    public void What_the_file_does_not_name_or_names_alike_is_no_difference(string file, string? inForce) =>
        Assert.Empty(Read(file).Differences(InForce(inForce ?? file), s_nodes));

    [Fact]
    public void A_difference_has_its_line_and_both_values()
    {
        FileSettings file = Read("timing: fast\nquorum:\n  lastManStanding: on\nfencing: { attemptsMax: 3, retryMax: 1m }");
        Assert.Equal(
            [
                new SettingDifference("timing.profile", "fast", "lan", "/etc/n1.yaml:6"),
                new SettingDifference("quorum.lastManStanding", "true", "false", "/etc/n1.yaml:8"),
                new SettingDifference("fencing.retryMaxMs", "60000", "30000", "/etc/n1.yaml:9"),
                new SettingDifference("fencing.attemptsMax", "3", null, "/etc/n1.yaml:9"),
            ],
            file.Differences(InForce(""), s_nodes));
        Assert.Empty(file.Differences(InForce("") with { Version = 0 }, s_nodes));
    }

    [Fact]
    public void The_doctor_names_each_difference_once_with_its_nodes()
    {
        SettingsDocument same = SettingsMap.Document(InForce(""), s_nodes);
        SettingsDocument other =
            same with { FileDifferences = Read("timing: { lease: 900ms }").Differences(InForce(""), s_nodes) };
        Finding finding = Assert.Single(SettingsCheck.Run([("n1", other), ("n2", same), ("n3", other), ("n4", null)]));
        Assert.Equal(
            (Severity.Warning, "timing.lease is 900ms in the configuration file of n1, n3, but 700ms is in force"),
            (finding.Severity, finding.What));
        Assert.Contains("clusterctl settings set timing.lease=900ms", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_cluster_ends_processes_and_doctor_recommends_that_to_one_that_waits()
    {
        Assert.Empty(SettingsCheck.Recommend(SettingsMap.Document(InForce(""), s_nodes)));

        SettingsDocument waits = SettingsMap.Document(InForce("groups: { killAfter: 0s }"), s_nodes);
        Assert.EndsWith("groups.killAfter=15s", Assert.Single(SettingsCheck.Recommend(waits)).Remedy, StringComparison.Ordinal);
    }

    private static SettingsView InForce(string text)
    {
        Membership.Protocol.Settings form = Read(text).Values.ToSettings();
        return new SettingsView(1, ClusterSettings.From(form), form, "ada", 0);
    }

    private static FileSettings Read(string text) => ConfigurationFile.Parse(
        $"cluster: c\nnode: n1\nnodes: [{{ id: 1, name: n1, address: 'n1:7100' }}]\ndataDirectory: d\npeerTls: plain\n{text}",
        "/etc/n1.yaml").Settings;
}
