using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Mode workers on Kubernetes' API server, where no pod runs.</summary>
[Tier(Tier.Full)]
public sealed class WorkerInstallTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    private const string ToleratedDeadNodes =
        """jsonpath={.spec.tolerations[?(@.key=="node.kubernetes.io/unreachable")]['value','operator']}""";

    private static readonly string s_chart = Path.Combine(RepositoryLayout.Root, "helm", "cluster");

    [Fact]
    public async Task The_commands_of_the_page_install_it_and_name_the_workers_without_a_device()
    {
        ControlPlane.SkipWithout();
        using TemporaryFolder folder = new();
        ManualBlock[] blocks = [.. ManualBlock.In("sh").Where(block => block.Page == "docs/operating/kubernetes-workers.md")];
        foreach ((string node, string system) in new[] { ("a", "linux"), ("b", "linux"), ("c", "windows"), ("d", "linux") })
        {
            await kubernetes.ApplyAsync($$"""
                apiVersion: v1
                kind: Node
                metadata: { name: worker-{{node}}, labels: { kubernetes.io/os: {{system}}, kubernetes.io/arch: amd64 } }
                """);
        }

        string output = await kubernetes.RunAsync("bash", "-euc", $"""
            export PATH='{Environment.GetEnvironmentVariable("PATH")}'; cd '{folder.Path}'
            ln -s '{RepositoryLayout.Root}/helm' helm/examples/workers.yaml .
            mkdir dist passwords; echo secret > passwords/worker-a
            '{RepositoryLayout.Root}/packaging/chart.sh' dist/cluster-1.tgz
            {blocks[1].Code.Replace(" --wait", "", StringComparison.Ordinal)}
            {blocks[3].Code}
            kubectl apply -f helm/examples/host-daemons.yaml
            """);

        Assert.Collection(
            output.Split('\n').Where(line => line.StartsWith("WARNING", StringComparison.Ordinal)),
            line => Assert.Contains("no device for worker-d.", line, StringComparison.Ordinal),
            line => Assert.Contains("the target worker-c ", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_CA_outlasts_an_upgrade_a_rollback_and_a_reinstallation()
    {
        ControlPlane.SkipWithout();
        string[] chart = [s_chart, "--values", WorkerChart.PathOf("everything.yaml")];
        await kubernetes.ApplyAsync(File.ReadAllText(ChartRenderer.PathOf("objects", "monitoring-kinds.yaml")));
        await kubernetes.RunAsync("kubectl", "create", "serviceaccount", "default");
        await kubernetes.RunAsync("kubectl", "wait", "--for=condition=Established", "crd", "--all");
        await kubernetes.RunAsync("helm", ["lint", "--strict", "--kube-version=1.30.0", .. chart]);
        await kubernetes.RunAsync("helm", ["install", "test", .. chart]);
        await kubernetes.ApplyAsync(await kubernetes.RunAsync("helm", "get", "hooks", "test"));
        Assert.Equal("never", await kubernetes.RunAsync("kubectl", "get", "pod/test-cluster-test", "-o", ToleratedDeadNodes));
        await kubernetes.RunAsync("kubectl", "patch", "secret/test-cluster-ca", "--patch", """{"data":{"ca.key":"a2V5"}}""");

        await kubernetes.RunAsync("helm", "upgrade", "test", s_chart, "--reuse-values", "--set", "updateStrategy=RollingUpdate");
        await kubernetes.RunAsync("helm", "rollback", "test");
        await kubernetes.RunAsync("helm", "uninstall", "test");
        await kubernetes.RunAsync("helm", ["install", "test", .. chart]);

        Assert.Equal("a2V5", await kubernetes.RunAsync("kubectl", "get", "secret/test-cluster-ca", "-o", "jsonpath={.data.*}"));
    }
}
