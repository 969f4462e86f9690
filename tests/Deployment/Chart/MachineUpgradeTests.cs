using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>A release of the last chart without <c>machines</c>, 0.7.0, on Kubernetes' API server.</summary>
[Tier(Tier.Full)]
public sealed class MachineUpgradeTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    [Fact]
    public async Task It_is_upgraded_with_its_values_and_is_told_what_to_set()
    {
        ControlPlane.SkipWithout();
        using TemporaryFolder folder = new();
        await kubernetes.RunAsync(
            "git", "-C", RepositoryLayout.Root, "archive", "--output", folder["chart.tgz"], "80adadd2:helm", "cluster");
        await kubernetes.RunAsync(
            "helm", "install", "test", folder["chart.tgz"], "--values", ChartRenderer.PathOf("values", "five-nodes.yaml"));

        Assert.Contains("WARNING: machines.nodes is not set", await UpgradeAsync(), StringComparison.Ordinal);

        string named = await UpgradeAsync(
            "--set", "machines.nodes={a,b,c,d,e}",
            "--set-json", """fencing.devices=[{"name":"d","agent":"manual","targets":["a"]}]""");
        Assert.DoesNotContain("WARNING", named, StringComparison.Ordinal);

        string moved = await UpgradeAsync("--set", "machines.nodes={a,b,c,d,f}");
        Assert.Contains("WARNING: the pods' machines were a,b,c,d,e", moved, StringComparison.Ordinal);
    }

    private async Task<string> UpgradeAsync(params string[] changes)
    {
        await kubernetes.RunAsync(
            "kubectl", "patch", "statefulset/test-cluster", "--subresource=status", "--type=merge",
            "--patch", """{"status":{"replicas":5,"readyReplicas":5}}""");
        return await kubernetes.RunAsync(
            "helm", ["upgrade", "test", Path.Combine(RepositoryLayout.Root, "helm", "cluster"), "--reuse-values", .. changes]);
    }
}
