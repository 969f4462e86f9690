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

    private static async Task<ManifestSet> RenderAsync(string values)
    {
        ProcessResult result = await ChartRenderer.RunAsync("ecosystem", values, release: "locks", space: "locks");
        Assert.True(result.ExitCode == 0, result.Error);
        return ManifestSet.Parse(result.Output);
    }
}
