using System.Globalization;
using System.Text.Json;
using Cluster.Fencing;
using Cluster.Fencing.Kubernetes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The chart in the hands of helm itself, and what Kubernetes' own API server says to it and to the fence agent that it sets up.</summary>
[Tier(Tier.Full)]
public sealed class InstallTests(ControlPlane kubernetes) : IClassFixture<ControlPlane>
{
    private static readonly string s_chart = Path.Combine(RepositoryLayout.Root, "helm", "cluster");
    private readonly string _namespace = $"n{Guid.NewGuid():N}"[..12];

    public static TheoryData<string> Sets => ChartRenderer.Values("values");

    [Theory, MemberData(nameof(Sets))]
    public async Task It_is_installed_upgraded_and_removed_where_pods_are_restricted(string values)
    {
        await InstallAsync(values);
        await kubernetes.RunAsync("helm", "lint", "--strict", s_chart, "--values", ChartRenderer.PathOf("values", values));
        await kubernetes.ApplyAsync(await kubernetes.RunAsync("helm", "get", "hooks", "test", "-n", _namespace), "-n", _namespace, "--dry-run=server");

        await ReportReadyAsync(missing: 0);
        await kubernetes.RunAsync("helm", Upgrade("image.repository=example/next"));
        Assert.Contains("example/next", await kubernetes.RunAsync("kubectl", "get", "statefulsets", "-n", _namespace, "-o", "jsonpath={..image}"), StringComparison.Ordinal);

        await kubernetes.RunAsync("helm", "uninstall", "test", "-n", _namespace);
        Assert.Empty(await kubernetes.RunAsync("kubectl", "get", "statefulsets,services,configmaps", "-n", _namespace, "-o", "name"));
    }

    [Theory]
    [InlineData("replicas=5", "replicas can't go from 3 to 5")]
    [InlineData("fencing.kubernetes.enabled=true,fencing.kubernetes.nodes={a,b,c}", "nodes keep their names")]
    public async Task An_upgrade_that_would_make_other_founders_is_refused(string change, string refusal)
    {
        await InstallAsync("defaults.yaml");

        ProcessResult result = await kubernetes.TryAsync("helm", Upgrade(change));

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(refusal, result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task While_a_pod_is_down_only_an_upgrade_that_stops_no_other_is_taken()
    {
        await InstallAsync("defaults.yaml");
        await ReportReadyAsync(missing: 1);

        ProcessResult rolling = await kubernetes.TryAsync("helm", Upgrade("image.tag=next"));
        Assert.NotEqual(0, rolling.ExitCode);
        Assert.Contains("only 2 of 3 pods are ready", rolling.Error, StringComparison.Ordinal);

        await kubernetes.RunAsync("helm", Upgrade("image.tag=next,updateStrategy=OnDelete"));
        Assert.Equal("OnDelete", await ReadAsync("statefulset/test-cluster", ".spec.updateStrategy.type"));

        await ReportReadyAsync(missing: 0);
        await kubernetes.RunAsync("helm", Upgrade("updateStrategy=RollingUpdate"));
    }

    [Fact]
    public async Task Its_account_cordons_the_machines_of_its_own_pods_and_no_others()
    {
        await InstallAsync("kubernetes-fencing.yaml");
        using TemporaryFolder folder = new();
        await using IFenceAgent agent = await AgentAsync("test-cluster", "human", folder, "worker-a", "stranger");
        await Eventually.Holds(async () => (await ProbeAsync(agent, "worker-a")).Failure == FenceFailure.None, "the agent finds that it has its rights");

        Assert.Equal(FenceFailure.NeedsHuman, (await OrderAsync(agent, "worker-a", FenceAction.Off)).Failure);
        Assert.Equal("true", await ReadAsync("node/worker-a", ".spec.unschedulable"));

        Assert.Equal(FenceFailure.Privilege, (await ProbeAsync(agent, "stranger")).Failure);
        Assert.Equal(FenceFailure.Privilege, (await OrderAsync(agent, "stranger", FenceAction.Off)).Failure);
        Assert.Empty(await ReadAsync("node/stranger", ".spec.unschedulable"));
    }

    [Fact]
    public async Task Its_account_cuts_a_machine_off_which_counts_only_once_the_volume_is_detached()
    {
        await InstallAsync("kubernetes-fencing-by-volumes.yaml");
        await kubernetes.RunAsync("kubectl", "create", "serviceaccount", "fencer", "-n", _namespace);
        await kubernetes.ApplyAsync(await File.ReadAllTextAsync(ChartRenderer.PathOf("objects", "work.yaml")));
        using TemporaryFolder folder = new();
        await using IFenceAgent agent = await AgentAsync("fencer", "volumes-detached", folder, "worker-b");
        await Eventually.Holds(async () => (await ProbeAsync(agent, "worker-b")).Failure == FenceFailure.None, "the agent finds that it has its rights");

        Task<FenceResult> cut = OrderAsync(agent, "worker-b", FenceAction.Off);
        await Eventually.Holds(async () => (await kubernetes.RunAsync("kubectl", "get", "pods", "-n", "work", "-o", "name")).Length == 0, "the pod is deleted");
        Assert.Contains("out-of-service", await ReadAsync("node/worker-b", ".spec.taints"), StringComparison.Ordinal);
        Assert.False(cut.IsCompleted, "the volume is still attached");

        // What the attach/detach controller and then the attacher would do.
        await kubernetes.RunAsync("kubectl", "delete", "volumeattachment", "shared", "--wait=false");
        await kubernetes.RunAsync("kubectl", "patch", "volumeattachment", "shared", "--type=merge", "--patch", """{"metadata":{"finalizers":null}}""");
        Assert.Equal(FenceFailure.None, (await cut).Failure);

        Assert.Equal(FenceFailure.None, (await OrderAsync(agent, "worker-b", FenceAction.On)).Failure);
        Assert.DoesNotMatch("out-of-service|unschedulable", await ReadAsync("node/worker-b", ".spec"));
    }

    private static Task<FenceProbe> ProbeAsync(IFenceAgent agent, string node) =>
        agent.ProbeAsync(new ProbeRequest(node, Eventually.Deadline), TestContext.Current.CancellationToken);

    private static Task<FenceResult> OrderAsync(IFenceAgent agent, string node, FenceAction action) =>
        agent.ExecuteAsync(new FenceRequest(node, action, Eventually.Deadline), TestContext.Current.CancellationToken);

    private Task<string> ReadAsync(string what, string field) => kubernetes.RunAsync("kubectl", "get", what, "-n", _namespace, "-o", $"jsonpath={{{field}}}");

    private string[] Upgrade(string change) => ["upgrade", "test", s_chart, "-n", _namespace, "--reuse-values", "--set", change];

    /// <summary>Says of each StatefulSet what its controller would, of which there is none here.</summary>
    private async Task ReportReadyAsync(int missing)
    {
        foreach (string set in (await kubernetes.RunAsync("kubectl", "get", "statefulsets", "-n", _namespace, "-o", "name")).Split('\n'))
        {
            int replicas = int.Parse(await ReadAsync(set, ".spec.replicas"), CultureInfo.InvariantCulture);
            string patch = JsonSerializer.Serialize(new { status = new { replicas, readyReplicas = replicas - missing } });
            await kubernetes.RunAsync("kubectl", "patch", set, "-n", _namespace, "--subresource=status", "--type=merge", "--patch", patch);
        }
    }

    /// <summary>Into a namespace of its own, in which the server warns of whatever the strictest Pod Security Standard forbids.</summary>
    private async Task InstallAsync(string values)
    {
        ControlPlane.SkipWithout();
        await kubernetes.ApplyAsync($$"""
            {{await File.ReadAllTextAsync(ChartRenderer.PathOf("objects", "monitoring-kinds.yaml"))}}
            ---
            { apiVersion: v1, kind: Namespace, metadata: { name: {{_namespace}}, labels: { pod-security.kubernetes.io/warn: restricted } } }
            ---
            { apiVersion: v1, kind: ServiceAccount, metadata: { name: default, namespace: {{_namespace}} } }
            """);
        await kubernetes.RunAsync("kubectl", "wait", "--for=condition=Established", "customresourcedefinitions", "--all");
        await kubernetes.RunAsync("helm", "install", "test", s_chart, "-n", _namespace, "--values", ChartRenderer.PathOf("values", values));
    }

    /// <summary>Makes Kubernetes nodes, and an agent for them with the token that a pod of the account would have.</summary>
    private async Task<IFenceAgent> AgentAsync(string account, string evidence, TemporaryFolder folder, params string[] nodes)
    {
        foreach (string node in nodes)
        {
            await kubernetes.ApplyAsync($"apiVersion: v1\nkind: Node\nmetadata: {{ name: {node} }}");
        }

        Dictionary<string, string> parameters = new()
        {
            ["server"] = kubernetes.Address,
            ["caFile"] = kubernetes.CaFile,
            ["tokenFile"] = folder.Secret("token", await kubernetes.RunAsync("kubectl", "create", "token", account, "-n", _namespace)),
            ["evidence"] = evidence,
            ["cuttingDrivers"] = "example.com",
            ["pollMs"] = "50",
        };
        return new KubernetesAgentFactory().Create(new FenceDevice("kubernetes", "kubernetes", nodes, parameters), new SecretSource(folder.Path));
    }
}
