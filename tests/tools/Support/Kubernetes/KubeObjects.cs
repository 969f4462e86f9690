using System.Text.Json.Nodes;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>The fields of pods and Nodes that tests read.</summary>
public static class KubeObjects
{
    /// <summary>The value at a path such as <c>spec.nodeName</c>; empty if there is none.</summary>
    public static string Text(this JsonNode item, string path) => At(item, path)?.ToString() ?? "";

    /// <summary>The elements of the array at a path; none if it is missing.</summary>
    public static IEnumerable<JsonNode> Each(this JsonNode item, string path) =>
        At(item, path)?.AsArray().OfType<JsonNode>() ?? [];

    public static string Name(this JsonNode item) => item.Text("metadata.name");

    public static string Uid(this JsonNode item) => item.Text("metadata.uid");

    public static string Worker(this JsonNode pod) => pod.Text("spec.nodeName");

    public static bool IsTerminating(this JsonNode pod) => pod.Text("metadata.deletionTimestamp") != "";

    public static bool IsReady(this JsonNode item) => !item.IsTerminating()
        && item.Each("status.conditions")
            .Any(condition => condition.Text("type") == "Ready" && condition.Text("status") == "True");

    public static bool IsOutOfService(this JsonNode node) =>
        node.Each("spec.taints").Any(taint => taint.Text("key") == "node.kubernetes.io/out-of-service");

    private static JsonNode? At(JsonNode item, string path) => path.Split('.').Aggregate((JsonNode?)item, (at, key) => at?[key]);
}
