using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Chart.Tests;

/// <summary>Whether the daemon takes the files that its pods get.</summary>
public sealed class DaemonFileTests
{
    public static TheoryData<string> Sets => ChartRenderer.Values("values");

    [Tier(Tier.Full)]
    [Theory, MemberData(nameof(Sets))]
    public Task The_daemon_accepts_the_file_of_every_set(string values) => The_daemon_accepts_its_file(values);

    [Theory]
    [InlineData("archive.yaml")]
    [InlineData("five-nodes.yaml")]
    [InlineData("kubernetes-fencing.yaml")]
    [InlineData("settings.yaml")]
    public async Task The_daemon_accepts_its_file(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        JsonObject files = set.Of("ConfigMap").First().At("data")!.AsObject();
        string[] pods = [.. set.DaemonNames.Order()];
        Assert.Equal(pods.Select(pod => $"{pod}.yaml"), files.Select(file => file.Key).Order());

        // One for all: the files of a set differ in names only.
        string self = pods[^1];
        string text = files[$"{self}.yaml"]!.ToString();
        string cluster = ManifestSet.ParseOne(text).Text("cluster");
        using var folder = new TemporaryFolder();
        CertificateFolder.CreateAuthority(folder["ca"], cluster, 30, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(folder["ca"], folder["pki"], self, [], 30, DateTimeOffset.UtcNow);
        Directory.CreateDirectory(folder["secrets"]);
        folder.Secret("secrets/bmc-0", "secret");
        folder.Secret("secrets/bmc-1", "secret");
        Directory.CreateDirectory(folder["archive"]);
        folder.Secret("archive/password", "secret");
        await File.WriteAllTextAsync(folder["clusterd.yaml"], InFolder(text, folder));

        ProcessResult result = await ProcessRunner.RunAsync(
            RepositoryLayout.Program("api/Server", "clusterd"), ["--config", folder["clusterd.yaml"], "--check"], TimeSpan.FromMinutes(2));
        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Contains($"good: node {self} of cluster {cluster}", result.Output, StringComparison.Ordinal);
    }

    /// <summary>The same file with what the pod mounts in a folder. The token's place has no key in it, because the agent's default is where Kubernetes mounts it.</summary>
    private static string InFolder(string text, TemporaryFolder folder)
    {
        folder.Secret("token", "token");
        return text.Replace("/etc/cluster", folder.Path, StringComparison.Ordinal)
            .Replace("        evidence: ", $"        tokenFile: {folder["token"]}\n        evidence: ", StringComparison.Ordinal);
    }
}
