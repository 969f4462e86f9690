using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The manifests of mode workers, against the programs that they start.</summary>
public sealed class WorkerModeTests
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_test_pod_has_the_issuers_tolerations_beside_its_own()
    {
        JsonNode pod = Assert.Single((await WorkerChart.RenderAsync("everything.yaml")).Of("Pod"));

        Assert.Contains(pod.Items("spec", "tolerations"), one => one.Text("key") == "node-role.kubernetes.io/control-plane");
        Assert.Contains(pod.Items("spec", "tolerations"), one => one.Text("effect") == "NoSchedule");
    }

    [Theory]
    [InlineData("defaults.yaml")]
    [InlineData("everything.yaml")]
    [InlineData("../ecosystem/fencers.yaml")]
    public async Task The_daemon_accepts_its_arguments_and_the_common_file(string values)
    {
        ManifestSet set = await WorkerChart.RenderAsync(values);
        using TemporaryFolder folder = new();
        Directory.CreateDirectory(folder["secrets"]);
        Directory.CreateDirectory(folder["archive"]);
        folder.Secret("secrets/worker-a", "secret");
        folder.Secret("archive/password", "secret");
        folder.Secret("clusterd.yaml", $$"""
            {{set.CommonFile().Replace("/etc/cluster", folder.Path, StringComparison.Ordinal)}}
            node: worker-b
            nodes: [{ id: 1, name: worker-b, address: "127.0.0.1:7100" }]
            dataDirectory: data
            peerTls: plain
            """);
        IEnumerable<string> arguments = set.PodOf("DaemonSet").Container("clusterd").Texts("args")
            .Select(argument => argument.Replace("/var/lib/cluster", folder.Path, StringComparison.Ordinal));

        ProcessResult result = await ProcessRunner.RunAsync(
            "env",
            [
                "KUBERNETES_SERVICE_HOST=127.0.0.1", $"KUBERNETES_SERVICE_PORT={FreePorts.Take()}",
                ProgramPaths.Clusterd, .. arguments, "--check",
            ],
            s_deadline);

        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Contains("good: node worker-b", result.Output, StringComparison.Ordinal);
    }

    /// <summary>Outside a pod, each command stops right after its arguments are parsed.</summary>
    [Fact]
    public async Task Clusterctl_accepts_the_commands_of_the_pods()
    {
        ManifestSet set = await WorkerChart.RenderAsync("defaults.yaml");
        JsonNode pod = set.PodOf("DaemonSet");
        JsonNode?[] commands =
        [
            pod.Container("enroll"), pod.Container("renew"), pod.Container("clusterd").At("lifecycle", "preStop", "exec"),
            set.PodOf("Deployment").Container("issuer"),
        ];

        foreach (JsonNode? one in commands)
        {
            ProcessResult result = await ProcessRunner.RunAsync(
                "env",
                ["-u", "KUBERNETES_SERVICE_HOST", ProgramPaths.Clusterctl, .. one.Texts("command")[1..], .. one.Texts("args")],
                s_deadline);
            Assert.Contains("KUBERNETES_SERVICE_HOST is not set", result.Error, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("defaults.yaml", "none", "5", "", "6")]
    [InlineData("everything.yaml", "viewer", "3", "5 min", "")]
    public async Task Values_replace_the_defaults_of_the_mode(string values, params string[] expected)
    {
        ManifestSet set = await WorkerChart.RenderAsync(values);
        JsonNode? file = ManifestSet.ParseOne(set.CommonFile());
        string[] rendered =
        [
            file.Text("api", "anonymous"), file.Text("quorum", "votersWanted"), file.Text("kubernetes", "fenceNotReadyAfter"),
            set.PodOf("DaemonSet").Container("clusterd").Text("livenessProbe", "failureThreshold"),
        ];

        Assert.NotNull(file.At("kubernetes"));
        Assert.Equal(expected, rendered);
    }

    /// <summary>Otherwise a failed liveness probe gets the machine powered off.</summary>
    [Fact]
    public async Task In_both_modes_the_daemon_knows_its_kubelet()
    {
        JsonNode worker = (await WorkerChart.RenderAsync("everything.yaml")).PodOf("DaemonSet");
        JsonNode pinned = (await ChartRenderer.ManifestsAsync("pinned-machines.yaml")).Pods.First();

        Assert.Equal(("$(HOST_IP):10260", "$(HOST_IP):10250"), (KubeletOf(worker), KubeletOf(pinned)));

        // Kubernetes expands only the variables that come earlier.
        static string KubeletOf(JsonNode pod) => pod.Container("clusterd").Items("env")
            .SkipWhile(one => one.Text("name") != "HOST_IP").Single(one => one.Text("name") == "CLUSTER_KUBELET").Text("value");
    }

    [Theory]
    [InlineData("values", "workers", "defaults.yaml", "mode can't go from statefulset to workers")]
    [InlineData("workers", "values", "defaults.yaml", "mode can't go from workers to statefulset")]
    [InlineData("workers", "workers", "everything.yaml", "clusterName can't go from test to prod")]
    [InlineData("workers", "workers", "defaults.yaml", null)]
    public async Task An_upgrade_keeps_the_mode_and_the_name(string before, string after, string values, string? refusal)
    {
        var installed = ManifestSet.Parse((await ChartRenderer.RunAsync(before, "defaults.yaml")).Output);

        ProcessResult result = await ChartRenderer.UpgradeAsync(ChartRenderer.PathOf(after, values), installed);

        Assert.Equal(refusal is null ? 0 : 1, result.ExitCode);
        Assert.Contains(refusal ?? "", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_examples_fit_the_chart_and_the_manual()
    {
        JsonNode daemons = (await WorkerChart.RenderAsync(WorkerChart.Documented)).PodOf("DaemonSet");
        JsonNode holder = ManifestSet.Parse(File.ReadAllText(WorkerChart.Example("lock-holder.yaml"))).PodOf("Deployment");
        string shown = ManualBlock.In("yaml").Single(block => block.Page == "docs/operating/kubernetes-workers.md").Code;

        Assert.Equal(daemons.Container("lockd").Text("image"), holder.Container("holder").Text("image"));
        Assert.Equal(FolderOf(daemons), FolderOf(holder));
        Assert.Contains(shown, File.ReadAllText(WorkerChart.Example(WorkerChart.Documented)), StringComparison.Ordinal);

        static string FolderOf(JsonNode pod) =>
            pod.Items("spec", "volumes").Single(volume => volume.Text("name") == "lockd").Text("hostPath", "path");
    }
}
