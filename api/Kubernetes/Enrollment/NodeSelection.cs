using System.Globalization;
using System.Text.Json.Nodes;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>Kubernetes' rules for <c>nodeSelector</c> and for a required node affinity.</summary>
internal static class NodeSelection
{
    public static bool Selects(JsonNode? podSpec, JsonNode node)
    {
        JsonNode? metadata = node["metadata"];
        JsonObject labels = podSpec?["nodeSelector"] as JsonObject ?? [];
        JsonNode? required = podSpec?["affinity"]?["nodeAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"];
        return labels.All(label => JsonNode.DeepEquals(metadata?["labels"]?[label.Key], label.Value))
            && (required is null || Items(required, "nodeSelectorTerms").Any(term => Matches(term, metadata)));
    }

    // An empty term matches no Node, and the only field is the name.
    private static bool Matches(JsonNode term, JsonNode? metadata) => Items(term, "matchExpressions")
        .Select(rule => Holds(rule, (string?)metadata?["labels"]?[(string?)rule["key"] ?? ""]))
        .Concat(Items(term, "matchFields").Select(rule => Holds(rule, (string?)metadata?["name"])))
        .DefaultIfEmpty(false)
        .All(holds => holds);

    private static bool Holds(JsonNode rule, string? value)
    {
        List<string?> values = [.. Items(rule, "values").Select(each => (string?)each)];
        return (string?)rule["operator"] switch
        {
            "In" => values.Contains(value),
            "NotIn" => !values.Contains(value),
            "Exists" => value is not null,
            "DoesNotExist" => value is null,
            "Gt" => values is [var least] && Number(value) > Number(least),
            "Lt" => values is [var most] && Number(value) < Number(most),
            _ => true, // An operator of a later Kubernetes must not remove members.
        };
    }

    private static long? Number(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out long read) ? read : null;

    private static IEnumerable<JsonNode> Items(JsonNode parent, string key) =>
        (parent[key] as JsonArray ?? []).OfType<JsonNode>();
}
