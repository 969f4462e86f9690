using System.Text;
using System.Text.Json.Nodes;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>Reads and writes the parts that Kubernetes' objects have in common.</summary>
internal static class KubeJson
{
    public static string NameOf(JsonObject item) => KubeApi.Text(item, "metadata", "name");

    public static JsonNode? Condition(JsonObject item, string type) =>
        (item["status"]?["conditions"] as JsonArray)?.FirstOrDefault(condition => KubeApi.Text(condition, "type") == type);

    /// <summary>The condition with which a CertificateSigningRequest was refused, if any.</summary>
    public static JsonNode? Refusal(JsonObject request) => Condition(request, "Denied") ?? Condition(request, "Failed");

    public static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    public static string Decode(JsonObject item, params string[] path) =>
        Encoding.UTF8.GetString(Convert.FromBase64String(KubeApi.Text(item, path)));

    /// <summary>A merge patch that applies only while the object is as it was read.</summary>
    public static JsonObject PatchOf(JsonObject read, string section, JsonObject content) => new()
    {
        ["metadata"] = new JsonObject { ["resourceVersion"] = KubeApi.Text(read, "metadata", "resourceVersion") },
        [section] = content,
    };
}
