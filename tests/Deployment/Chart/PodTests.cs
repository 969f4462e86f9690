using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The daemon's container, and the programs beside it.</summary>
public sealed class PodTests
{
    [Fact]
    public async Task The_test_pod_has_the_daemons_tolerations()
    {
        JsonNode pod = Assert.Single((await ChartRenderer.ManifestsAsync("own-storage.yaml")).Of("Pod"));

        Assert.Equal("dedicated", Assert.Single(pod.Items("spec", "tolerations")).Text("key"));
    }

    [Fact]
    public async Task Only_the_daemon_has_the_accounts_token_and_the_socket_of_admins()
    {
        (JsonNode pod, JsonNode file) = await FirstPodAsync("kubernetes-fencing-with-sidecar.yaml");
        (JsonNode daemon, JsonNode program) = (pod.Containers()[0], pod.Containers()[1]);

        Assert.Equal("false", pod.Text("spec", "automountServiceAccountToken"));
        string account = VolumeOf(daemon, "/var/run/secrets/kubernetes.io/serviceaccount/token");
        JsonNode[] sources = [.. pod.Items("spec", "volumes").Single(volume => volume.Text("name") == account).Items("projected", "sources")];
        Assert.Equal(("token", "ca.crt"), (sources[0].Text("serviceAccountToken", "path"), sources[1].Items("configMap", "items").Single().Text("path")));

        string shared = Assert.Single(program.Items("volumeMounts")).Text("name");
        Assert.Equal(shared, VolumeOf(daemon, file.Text("members", "socket")));
        Assert.NotEqual(shared, VolumeOf(daemon, file.Text("api", "socket")));
        Assert.Equal($"unix:{file.Text("api", "socket")}", Variable(daemon, "CLUSTER_ENDPOINT"));
    }

    /// <summary>A daemon that is asked to end while they still hold locks says no farewell, and its node is fenced.</summary>
    [Fact]
    public async Task The_daemon_starts_before_the_programs_beside_it_and_ends_after_them()
    {
        (JsonNode pod, _) = await FirstPodAsync("sidecar.yaml");

        JsonNode daemon = Assert.Single(pod.Items("spec", "initContainers"));
        Assert.Equal(("clusterd", "Always"), (daemon.Text("name"), daemon.Text("restartPolicy")));
        Assert.Equal("/healthz/live", daemon.Text("startupProbe", "httpGet", "path"));
        Assert.Equal("app", Assert.Single(pod.Items("spec", "containers")).Text("name"));
        Assert.Equal("120", pod.Text("spec", "terminationGracePeriodSeconds"));
    }

    [Theory]
    [InlineData("direct", "lockd --end-hung /run/cluster/members.sock")]
    [InlineData("shell", "/opt/lockd --end-hung /mnt/members.sock")]
    [InlineData("lockd", "own-probe")]
    [InlineData("app", "")]
    public async Task A_lockd_beside_the_daemon_gets_a_probe_and_keeps_its_own_user(string name, string probe)
    {
        (JsonNode pod, _) = await FirstPodAsync("lockd-sidecars.yaml");
        JsonNode sidecar = pod.Containers().Single(one => one.Text("name") == name);

        Assert.Equal(probe, string.Join(' ', sidecar.Items("livenessProbe", "exec", "command").Select(word => word.ToString())));
        Assert.Equal("10002", sidecar.Text("securityContext", "runAsUser"));
    }

    [Theory]
    [InlineData("defaults.yaml", "[::]:7200")]
    [InlineData("plain-links.yaml", "0.0.0.0:7200")]
    public async Task The_daemon_is_reached_whichever_addresses_its_pod_has(string values, string listen)
    {
        (_, JsonNode file) = await FirstPodAsync(values);
        Assert.Equal(listen, file.Text("api", "listen"));

        JsonNode names = Assert.Single((await ChartRenderer.ManifestsAsync(values)).Of("Service"), one => one.Text("spec", "clusterIP") == "None");
        Assert.Equal("PreferDualStack", names.Text("spec", "ipFamilyPolicy"));
    }

    /// <summary><c>clusterctl doctor</c> asks each daemon at the address that it advertises.</summary>
    [Fact]
    public async Task In_a_pod_clusterctl_believes_the_certificates_that_the_guide_makes_for_the_others()
    {
        ProcessResult rendered = await ChartRenderer.RunAsync("values", "defaults.yaml", release: "locks", space: "locks");
        var set = ManifestSet.Parse(rendered.Output);
        JsonNode file = ManifestSet.ParseOne(set.Of("ConfigMap").First().Text("data", "locks-cluster-1.yaml"))!;
        string guide = await File.ReadAllTextAsync(Path.Combine(RepositoryLayout.Root, "docs", "operating", "kubernetes.md"));

        Assert.Contains($"--host {new Uri(file.Text("api", "advertise")).Host} ", guide.Replace("$n", "1", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Equal(file.Text("peerTls", "ca"), Variable(set.Pods.First().Containers()[0], "CLUSTER_CA"));
    }

    /// <summary>A daemon's pod, and the file that it reads.</summary>
    private static async Task<(JsonNode Pod, JsonNode File)> FirstPodAsync(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        return (set.Pods.First(), ManifestSet.ParseOne(set.Of("ConfigMap").First().Text("data", $"{set.DaemonNames.First()}.yaml"))!);
    }

    private static string VolumeOf(JsonNode container, string file) =>
        Assert.Single(container.Items("volumeMounts"), mount => mount.Text("mountPath") == Path.GetDirectoryName(file)).Text("name");

    private static string Variable(JsonNode container, string name) => container.Items("env").SingleOrDefault(one => one.Text("name") == name).Text("value");
}
