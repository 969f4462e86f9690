using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The manual's examples for Kubernetes, against its API server. Those that need a running pod are left out.</summary>
[Tier(Tier.Full)]
public sealed class GuideTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    private static readonly string[] s_blocks =
        [.. ManualBlock.In("sh").Where(block => block.Page == "docs/operating/kubernetes.md").Select(block => block.Code)];

    [Fact]
    public async Task The_installed_chart_finds_a_certificate_for_each_pod()
    {
        ControlPlane.SkipWithout();

        string output = await RunAsync($$"""
            ln -s '{{RepositoryLayout.Root}}/helm' . && echo 'image: { repository: example/cluster }' > my-values.yaml
            {{s_blocks[0]}}
            {{s_blocks[1].Split('\n')[0]}}
            kubectl -n locks get statefulset locks-cluster -o 'jsonpath=mounts {..secretName}'
            kubectl -n locks describe secret locks-cluster-peers
            """);

        Assert.Matches("mounts .*locks-cluster-peers", output);
        Assert.All([0, 1, 2], pod => Assert.Contains($"locks-cluster-{pod}.key:", output, StringComparison.Ordinal));
        Assert.DoesNotContain("ca.key:", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fenced_machine_is_returned_to_service()
    {
        ControlPlane.SkipWithout();
        await kubernetes.ApplyAsync("apiVersion: v1\nkind: Node\nmetadata: { name: worker-b }\n");

        string output = await RunAsync($$"""
            kubectl cordon worker-b
            kubectl taint nodes worker-b node.kubernetes.io/out-of-service=nodeshutdown:NoExecute
            {{s_blocks[3]}}
            kubectl get node worker-b -o 'jsonpath=spec {.spec}'
            """);

        Assert.Contains("spec {", output, StringComparison.Ordinal);
        Assert.DoesNotMatch("\"unschedulable\"|out-of-service", output);
    }

    [Fact]
    public async Task The_manifests_are_accepted()
    {
        ControlPlane.SkipWithout();
        ManualBlock[] manifests =
            [.. ManualBlock.In("yaml").Where(block => block.Code.StartsWith("apiVersion:", StringComparison.Ordinal))];

        Assert.NotEmpty(manifests);
        foreach (ManualBlock manifest in manifests)
        {
            await kubernetes.ApplyAsync(manifest.Code, "--dry-run=server");
        }
    }

    private async Task<string> RunAsync(string commands)
    {
        using TemporaryFolder folder = new();
        string path = $"{Path.GetDirectoryName(ProgramPaths.Clusterctl)}:{Environment.GetEnvironmentVariable("PATH")}";
        string runtime = Environment.GetEnvironmentVariable("DOTNET_ROOT") ?? "";
        return await kubernetes.RunAsync(
            "bash", "-euc", $"export PATH='{path}' DOTNET_ROOT='{runtime}'; cd '{folder.Path}'\n{commands}");
    }
}
