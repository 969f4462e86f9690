using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The ports and folders that an installation takes of each worker.</summary>
public sealed class WorkerHostTests
{
    [Fact]
    public async Task A_second_installation_shares_no_port_and_no_folder_with_the_first()
    {
        ManifestSet set = await WorkerChart.RenderAsync("second.yaml");
        JsonNode pod = set.PodOf("DaemonSet");
        string[] folders =
        [
            .. set.Of("DaemonSet").Select(each => each.At("spec", "template")).Concat(set.Of("Pod"))
                .SelectMany(each => each.Items("spec", "volumes"), (_, volume) => volume.Text("hostPath", "path"))
                .Where(path => path.StartsWith("/run", StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal),
        ];

        Assert.Equal(["/run/b/cluster", "/run/b/cluster-admin", "/run/b/cluster-fencer", "/run/b/lockd"], folders);
        Assert.All(
            set.All.Where(each => each.Text("kind") is "DaemonSet" or "Deployment" or "Service" or "Pod"),
            each => Assert.DoesNotMatch(@"\b7[123]00\b", each.ToJsonString()));
        Assert.Equal(["--peer-port", "7101", "--api-port", "7201"], pod.Container("enroll").Texts("args")[^4..]);
        Assert.Equal(["--api-port", "7201"], set.PodOf("Deployment").Container("issuer").Texts("args")[^2..]);
        Assert.Contains("--listen=[::]:7301", pod.Container("lockd").Texts("args"));
    }

    /// <summary>A new folder would lose the records of the grants, and new ports would cut the workers off.</summary>
    [Theory]
    [InlineData("second.yaml", true, "second.yaml", null)]
    [InlineData("second.yaml", true, "defaults.yaml", "workers.ports.api can't go from 7201 to 7200")]
    [InlineData("defaults.yaml", false, "defaults.yaml", null)]
    [InlineData("defaults.yaml", false, "second.yaml", "workers.ports.api can't go from 7200 to 7201")]
    public async Task An_upgrade_keeps_them_also_from_a_chart_that_did_not_record_them(
        string before, bool isRecorded, string after, string? refusal)
    {
        string manifests = (await ChartRenderer.RunAsync("workers", before)).Output;
        var installed = ManifestSet.Parse(
            isRecorded ? manifests : manifests.Replace("cluster.internal/host", "other", StringComparison.Ordinal));

        ProcessResult result = await ChartRenderer.UpgradeAsync(ChartRenderer.PathOf("workers", after), installed);

        Assert.True(result.ExitCode == (refusal is null ? 0 : 1), result.Error);
        Assert.Contains(refusal ?? "", result.Error, StringComparison.Ordinal);
    }
}
