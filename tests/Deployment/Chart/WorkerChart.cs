using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>The chart in mode workers, as the release <c>locks</c> in the namespace <c>locks</c>.</summary>
internal static class WorkerChart
{
    /// <summary>The values that the manual shows.</summary>
    public const string Documented = "workers.yaml";

    private static readonly ConcurrentDictionary<string, Lazy<Task<ManifestSet>>> s_sets = new(StringComparer.Ordinal);

    public static string Example(string name) => Path.Combine(RepositoryLayout.Root, "helm", "examples", name);

    public static string PathOf(string values) =>
        values == Documented ? Example(values) : ChartRenderer.PathOf("workers", values);

    public static Task<ManifestSet> RenderAsync(string values) => s_sets.GetOrAdd(values, name => new(async () =>
    {
        ProcessResult result = await ChartRenderer.RunAsync("workers", PathOf(name), release: "locks", space: "locks");
        Assert.True(result.ExitCode == 0, result.Error);
        return ManifestSet.Parse(result.Output);
    })).Value;

    public static JsonNode PodOf(this ManifestSet set, string kind) =>
        set.Of(kind).Single(each => !each.Name().EndsWith("-fencer", StringComparison.Ordinal)).At("spec", "template")!;

    public static JsonNode Container(this JsonNode pod, string name) => pod.Containers().Single(one => one.Text("name") == name);

    public static string[] Texts(this JsonNode? node, params string[] path) =>
        [.. node.Items(path).Select(one => one.ToString())];

    public static string CommonFile(this ManifestSet set) =>
        set.Of("ConfigMap").Single(map => map.Name() == "locks-cluster").Text("data", "clusterd.yaml");
}
