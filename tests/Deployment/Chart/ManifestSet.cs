using System.Text.Json.Nodes;
using YamlDotNet.Serialization;

namespace Cluster.Chart.Tests;

/// <summary>All manifests of one rendering.</summary>
internal sealed class ManifestSet(string text, IReadOnlyList<JsonNode> all)
{
    public string Text => text;

    public IReadOnlyList<JsonNode> All => all;

    /// <summary>The pods that the StatefulSets make, and single ones, as templates with labels and spec.</summary>
    public IEnumerable<JsonNode> Pods => Of("StatefulSet").Select(set => set.At("spec", "template")!).Concat(Of("Pod"));

    /// <summary>The daemons' pods by their names.</summary>
    public IEnumerable<string> DaemonNames => Of("StatefulSet").SelectMany(set => Enumerable
        .Range(0, int.Parse(set.Text("spec", "replicas"), System.Globalization.CultureInfo.InvariantCulture))
        .Select(ordinal => $"{set.Name()}-{ordinal}"));

    public IEnumerable<JsonNode> Of(string kind) => all.Where(manifest => manifest.Text("kind") == kind);

    /// <summary>The pods that a selector's labels choose.</summary>
    public IEnumerable<JsonNode> PodsWith(JsonNode? labels) =>
        Pods.Where(pod => labels!.AsObject().All(label => pod.Text("metadata", "labels", label.Key) == label.Value!.ToString()));

    public static ManifestSet Parse(string text) => new(
        text, [.. text.Split("\n---\n").Select(document => ParseOne(document)).OfType<JsonNode>()]);

    /// <summary>Any YAML as JSON; all scalars are text. A duplicate key fails: helm and Kubernetes would silently take one.</summary>
    public static JsonNode? ParseOne(string yaml)
    {
        object? content = new DeserializerBuilder().WithDuplicateKeyChecking().Build().Deserialize(yaml.StartsWith("---\n", StringComparison.Ordinal) ? yaml[4..] : yaml);
        return JsonNode.Parse(new SerializerBuilder().JsonCompatible().Build().Serialize(content));
    }
}
