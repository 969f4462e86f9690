using System.Text.Json.Nodes;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>What pipelines and policies ask of a chart.</summary>
public sealed class EcosystemTests
{
    [Theory]
    [InlineData("workers.yaml", "DaemonSet", 0)]
    [InlineData("statefulset.yaml", "StatefulSet", 2)]
    public async Task Namespace_affinity_and_security_contexts_are_rendered(string values, string kind, int antiAffinities)
    {
        const string Required = "requiredDuringSchedulingIgnoredDuringExecution";
        ManifestSet set = await RenderAsync(values);
        JsonNode pod = set.PodOf(kind);

        Assert.All(set.All, each => Assert.Equal(
            each.Text("kind") is "ClusterRole" or "ClusterRoleBinding" ? ""
                : each.Name() == "locks.locks-cluster" ? "default" : "locks",
            each.Text("metadata", "namespace")));
        Assert.Single(pod.Items("spec", "affinity", "nodeAffinity", Required, "nodeSelectorTerms"));
        Assert.Equal(antiAffinities, pod.Items("spec", "affinity", "podAntiAffinity", Required).Count());
        Assert.Equal("spc_t", pod.Text("spec", "securityContext", "seLinuxOptions", "type"));
        Assert.All(pod.Containers(), each => Assert.NotNull(each.At("securityContext", "appArmorProfile")));
    }

    [Fact]
    public async Task Only_fencers_get_the_passwords_and_the_rights_to_release()
    {
        ManifestSet set = await RenderAsync("fencers.yaml");
        IEnumerable<string> Verbs(string role) =>
            set.Of("ClusterRole").Single(each => each.Name() == role).Items("rules").SelectMany(rule => rule.Texts("verbs"));

        JsonNode holder =
            Assert.Single(set.All, each => each.ToJsonString().Contains("passwords-of-bmcs", StringComparison.Ordinal));
        Assert.Equal("locks-cluster-fencer", holder.Name());
        Assert.DoesNotContain(Verbs("locks.locks-cluster"), verb => verb is "patch" or "delete");
        Assert.Contains(
            set.Of("ClusterRole").Single(each => each.Name() == "locks.locks-cluster").Items("rules"),
            rule => rule.Texts("resources") is ["volumeattachments"]);
        Assert.Contains("patch", Verbs("locks.locks-cluster.fencer"));
        Assert.Equal(["a", "b", "c", "d"], ManifestSet.ParseOne(set.CommonFile()).Texts("kubernetes", "fencers"));
    }

    /// <summary>A quota refuses a pod if one of its containers lacks the limit.</summary>
    [Theory]
    [InlineData("fencers.yaml", 7)]
    [InlineData("statefulset.yaml", 2)]
    public async Task Values_give_every_container_a_limit(string values, int count)
    {
        JsonNode[] containers = ContainersOf(await RenderAsync(values));

        Assert.Equal(count, containers.Length);
        Assert.All(containers, each => Assert.Equal(
            each.Text("name") is "clusterd" or "lockd" ? "2" : "1", each.Text("resources", "limits", "cpu")));
    }

    [Theory]
    [InlineData("workers.yaml", "32Mi")]
    [InlineData("fencers.yaml", "48Mi")]
    public async Task A_helper_keeps_the_requests_that_no_value_replaces(string values, string memory)
    {
        JsonNode issuer = Assert.Single(ContainersOf(await RenderAsync(values)), each => each.Text("name") == "issuer");

        Assert.Equal("50m", issuer.Text("resources", "requests", "cpu"));
        Assert.Equal(memory, issuer.Text("resources", "requests", "memory"));
    }

    private static JsonNode[] ContainersOf(ManifestSet set) =>
        [.. set.All.SelectMany(each => (each.At("spec", "template") ?? each).Containers())];

    private static async Task<ManifestSet> RenderAsync(string values)
    {
        ProcessResult result = await ChartRenderer.RunAsync("ecosystem", values, release: "locks", space: "locks");
        Assert.True(result.ExitCode == 0, result.Error);
        return ManifestSet.Parse(result.Output);
    }
}
