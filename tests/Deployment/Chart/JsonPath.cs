using System.Text.Json.Nodes;

namespace Cluster.Chart.Tests;

/// <summary>Ways into a manifest.</summary>
internal static class JsonPath
{
    /// <summary>What stands there; null when nothing does.</summary>
    public static JsonNode? At(this JsonNode? node, params string[] way) => way.Aggregate(node, (inner, name) => (inner as JsonObject)?[name]);

    /// <summary>The text that stands there; empty when there is none.</summary>
    public static string Text(this JsonNode? node, params string[] way) => node.At(way)?.ToString() ?? "";

    /// <summary>The elements of a list; none when there is no list.</summary>
    public static IEnumerable<JsonNode> Items(this JsonNode? node, params string[] way) => (node.At(way) as JsonArray ?? []).OfType<JsonNode>();

    /// <summary>The containers of a pod in the order in which they are started; the chart's own is the first.</summary>
    public static JsonNode[] Containers(this JsonNode? pod) => [.. pod.Items("spec", "initContainers"), .. pod.Items("spec", "containers")];

    public static string Name(this JsonNode? manifest) => manifest.Text("metadata", "name");
}
