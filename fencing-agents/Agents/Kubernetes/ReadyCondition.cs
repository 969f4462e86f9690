using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>The condition Ready of a Node or a pod.</summary>
internal static class ReadyCondition
{
    /// <summary>One of its fields; empty if there is none.</summary>
    public static string Text(JsonObject owner, string field) => KubeApi.Text(Find(owner["status"]?["conditions"]), field);

    /// <summary>Changes it for a stopped machine; it must exist. False if its owner has changed meanwhile.</summary>
    public static Task<bool> SetAsync(KubeApi api, string path, JsonObject owner, string status, string reason)
    {
        var conditions = owner["status"]!["conditions"]!.DeepClone();
        var ready = Find(conditions)!;
        ready["status"] = status;
        ready["reason"] = reason;
        ready["message"] = "clusterd has evidence that the machine is stopped.";
        ready["lastTransitionTime"] = KubeApi.Timestamp(api.ServerTime);
        return api.MergeStatusAsync(
            path,
            new JsonObject { ["resourceVersion"] = KubeApi.Text(owner, "metadata", "resourceVersion") },
            new JsonObject { ["conditions"] = conditions });
    }

    private static JsonNode? Find(JsonNode? conditions) =>
        (conditions as JsonArray)?.FirstOrDefault(condition => KubeApi.Text(condition, "type") == "Ready");
}
