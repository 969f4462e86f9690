using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Whether the manifests of each set of values fit together.</summary>
public sealed class ManifestTests
{
    private static readonly string[] s_clusterWide = ["ClusterRole", "ClusterRoleBinding"];

    public static TheoryData<string> Sets => ChartRenderer.Values("values");

    [Tier(Tier.Full)]
    [Theory, MemberData(nameof(Sets))]
    public async Task Every_field_is_known_to_Kubernetes(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        const string Python = "/usr/bin/python3"; // Debian's own, which sees Debian's libraries.
        Assert.SkipUnless(
            File.Exists(Python) && (await ProcessRunner.RunAsync(Python, ["-c", "import kubernetes"], TimeSpan.FromMinutes(2))).ExitCode == 0,
            "not installed: python3-kubernetes");
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["manifests"], set.Text);
        ProcessResult result = await ProcessRunner.RunAsync(Python, [ChartRenderer.PathOf("check-types.py"), folder["manifests"]], TimeSpan.FromMinutes(2));
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
    }

    [Theory, MemberData(nameof(Sets))]
    public async Task Names_are_unique_and_labels_say_whose_they_are(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        Assert.Equal(set.All.Count, set.All.Select(manifest => $"{manifest.Text("kind")} {manifest.Name()}").Distinct().Count());
        Assert.All(set.All, manifest =>
        {
            Assert.Equal("test", manifest.Text("metadata", "labels", "app.kubernetes.io/instance"));
            Assert.Equal("Helm", manifest.Text("metadata", "labels", "app.kubernetes.io/managed-by"));
            Assert.InRange(manifest.Name().Length, 1, 63);

            // Two releases of one name in two namespaces must not share what belongs to no namespace.
            Assert.Equal(s_clusterWide.Contains(manifest.Text("kind")), manifest.Name().StartsWith("default-", StringComparison.Ordinal));
        });
    }

    [Theory, MemberData(nameof(Sets))]
    public async Task Selectors_choose_the_daemons_and_nothing_else(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        JsonNode[] daemons = [.. set.Of("StatefulSet").Select(one => one.At("spec", "template")!)];
        Assert.All(set.Of("StatefulSet"), one => Assert.Same(one.At("spec", "template"), Assert.Single(set.PodsWith(one.At("spec", "selector", "matchLabels")))));
        Assert.All(set.Of("Service"), one => Assert.Equal(daemons, set.PodsWith(one.At("spec", "selector"))));
        Assert.All(set.Of("PodDisruptionBudget"), one => Assert.Equal(daemons, set.PodsWith(one.At("spec", "selector", "matchLabels"))));
        Assert.All(set.Of("NetworkPolicy"), one => Assert.Equal(daemons, set.PodsWith(one.At("spec", "podSelector", "matchLabels"))));
        Assert.All(set.Of("ServiceMonitor"), monitor => Assert.Single(set.Of("Service"), service => monitor
            .At("spec", "selector", "matchLabels")!.AsObject().All(label => service.Text("metadata", "labels", label.Key) == label.Value!.ToString())));
    }

    [Theory, MemberData(nameof(Sets))]
    public async Task Ports_that_are_named_exist_in_the_pod(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        string[] probes = ["startupProbe", "livenessProbe", "readinessProbe"];
        foreach (JsonNode pod in set.Of("StatefulSet").Select(one => one.At("spec", "template")!))
        {
            JsonNode[] containers = pod.Containers();

            // Not all that reads services and policies finds the names of an init container's ports.
            HashSet<string> open =
            [
                .. containers.SelectMany(one => Ports(one, "containerPort")),
                .. pod.Items("spec", "containers").SelectMany(one => Ports(one, "name")),
            ];
            Assert.All(
                set.Of("Service").SelectMany(one => one.Items("spec", "ports")), port => Assert.Contains($"{port.Text("targetPort")} {port.Text("protocol")}", open));
            Assert.All(
                set.Of("NetworkPolicy").SelectMany(one => one.Items("spec", "ingress")).SelectMany(rule => rule.Items("ports")),
                port => Assert.Contains(open, name => name.Split(' ')[0] == port.Text("port")));
            Assert.All(probes, probe => Assert.Contains($"{containers[0].Text(probe, "httpGet", "port")} TCP", Ports(containers[0], "name")));
        }

        Assert.All(set.Of("ServiceMonitor").SelectMany(one => one.Items("spec", "endpoints")), end => Assert.Contains(
            set.Of("Service").SelectMany(one => one.Items("spec", "ports")), port => port.Text("name") == end.Text("port")));
    }

    [Theory, MemberData(nameof(Sets))]
    public async Task What_is_mounted_exists_or_is_a_secret_of_the_operator(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        Assert.Empty(set.Of("Secret"));
        foreach (JsonNode owner in set.Of("StatefulSet"))
        {
            JsonNode pod = owner.At("spec", "template")!;
            string[] volumes = [.. pod.Items("spec", "volumes").Concat(owner.Items("spec", "volumeClaimTemplates")).Select(one => one.At("metadata") is null ? one.Text("name") : one.Name())];
            Assert.All(pod.Containers().SelectMany(one => one.Items("volumeMounts")), mount => Assert.Contains(mount.Text("name"), volumes));
            Assert.All(
                pod.Items("spec", "volumes").Where(one => one.At("configMap") is not null),
                one => Assert.Contains(set.Of("ConfigMap"), map => map.Name() == one.Text("configMap", "name")));

            // The daemon refuses keys that others than owner and group can read.
            Assert.All(pod.Items("spec", "volumes").Where(one => one.At("secret") is not null), one => Assert.Equal("288", one.Text("secret", "defaultMode")));
            Assert.Contains(set.Of("Service"), service => service.Name() == owner.Text("spec", "serviceName") && service.Text("spec", "clusterIP") == "None");
        }
    }

    [Theory, MemberData(nameof(Sets))]
    public async Task Containers_of_the_chart_have_no_rights_to_lose(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        Assert.All(set.Pods, pod =>
        {
            JsonNode container = pod.Containers()[0];
            Assert.Equal("true", pod.Text("spec", "securityContext", "runAsNonRoot"));
            Assert.Equal("true", container.Text("securityContext", "readOnlyRootFilesystem"));
            Assert.Equal("false", container.Text("securityContext", "allowPrivilegeEscalation"));
            Assert.Equal("ALL", Assert.Single(container.Items("securityContext", "capabilities", "drop")).ToString());

            // Whoever shares the daemon's user and sees its processes could read its keys.
            Assert.All(pod.Containers().Skip(1), other => Assert.NotEqual(pod.Text("spec", "securityContext", "runAsUser"), other.Text("securityContext", "runAsUser")));
        });
    }

    [Fact]
    public async Task The_chart_bears_the_version_of_the_programs_and_of_the_changelog()
    {
        string version = typeof(ManifestTests).Assembly.GetName().Version!.ToString(3);
        JsonNode chart = ManifestSet.ParseOne(await File.ReadAllTextAsync(Path.Combine(RepositoryLayout.Root, "helm/cluster/Chart.yaml")))!;
        Assert.Equal((version, version), (chart.Text("version"), chart.Text("appVersion")));
        string changelog = await File.ReadAllTextAsync(Path.Combine(RepositoryLayout.Root, "CHANGELOG.md"));
        Assert.StartsWith($"## {version}", changelog[changelog.IndexOf("## ", StringComparison.Ordinal)..], StringComparison.Ordinal);
    }

    /// <summary>The rights that the documentation lists are those for which the agent asks the API server (<c>AccessReview</c>).</summary>
    [Theory, MemberData(nameof(Sets))]
    public async Task Nobody_may_do_more_than_the_fence_agent_does(string values)
    {
        ManifestSet set = await ChartRenderer.ManifestsAsync(values);
        string page = await File.ReadAllTextAsync(Path.Combine(RepositoryLayout.Root, "docs", "fencing", "kubernetes.md"));
        string role = page[page.IndexOf("apiVersion: rbac", StringComparison.Ordinal)..];
        HashSet<string> documented = [.. Rights(ManifestSet.ParseOne(role[..role.IndexOf("```", StringComparison.Ordinal)])!)];
        bool fences = values.StartsWith("kubernetes-fencing", StringComparison.Ordinal);
        bool cuts = values.Contains("volumes", StringComparison.Ordinal);
        string[] expected = !fences ? [] : [.. documented.Where(right => cuts || right.EndsWith(" nodes", StringComparison.Ordinal)).Order()];
        Assert.Equal(expected, set.Of("ClusterRole").SelectMany(Rights).Order());
        Assert.Empty(set.Of("Role"));
        Assert.All(set.Pods, pod => Assert.Equal("false", pod.Text("spec", "automountServiceAccountToken")));
        Assert.All(set.Of("StatefulSet"), one => Assert.Equal(fences, one.Items("spec", "template", "spec", "volumes").Any(volume => volume.At("projected") is not null)));
        Assert.All(set.Of("ClusterRoleBinding"), binding =>
        {
            Assert.Contains(set.Of("ClusterRole"), one => one.Name() == binding.Text("roleRef", "name"));
            Assert.All(set.Of("StatefulSet"), one => Assert.Equal(one.Text("spec", "template", "spec", "serviceAccountName"), binding.Items("subjects").Single().Text("name")));
        });
    }

    private static IEnumerable<string> Ports(JsonNode container, string by) => container.Items("ports").Select(port => $"{port.Text(by)} {port.Text("protocol")}".Trim());

    private static IEnumerable<string> Rights(JsonNode role) =>
        from rule in role.Items("rules")
        from resource in rule.Items("resources")
        from verb in rule.Items("verbs")
        select $"{rule.Items("apiGroups").Single()}/{verb} {resource}";
}
