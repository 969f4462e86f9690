using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A node as the API server has it.</summary>
internal sealed class NodeObject(JsonObject json)
{
    /// <summary>The taint by which Kubernetes lets go of a node that somebody vouches to be shut down.</summary>
    public const string OutOfService = "node.kubernetes.io/out-of-service";

    /// <summary>Where it is kept which volumes were attached when the cut began, so that a cut that was interrupted is carried on.</summary>
    public const string Record = "fencing.cluster/attached-volumes";

    /// <summary>Where it is kept that the cordon is ours.</summary>
    public const string Cordoned = "fencing.cluster/cordoned";

    public string Name => KubeApi.Text(json, "metadata", "name");

    public string Version => KubeApi.Text(json, "metadata", "resourceVersion");

    public string SystemUuid => KubeApi.Text(json, "status", "nodeInfo", "systemUUID");

    public bool IsCordoned => json["spec"]?["unschedulable"] is JsonValue value && value.TryGetValue(out bool yes) && yes;

    public bool IsTainted => Taints().Any(IsOurs);

    /// <summary>The volumes that were attached when the cut began; null when none has begun.</summary>
    public string[]? Recorded => json["metadata"]?["annotations"]?[Record] is null
        ? null
        : KubeApi.Text(json, "metadata", "annotations", Record).Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Whether the kubelet is heard; that it is not tells of the network as much as of the node.</summary>
    public bool IsReady => (json["status"]?["conditions"] as JsonArray ?? []).Any(condition =>
        KubeApi.Text(condition, "type") == "Ready" && KubeApi.Text(condition, "status") == "True");

    /// <summary>The patch that cordons it.</summary>
    public JsonObject Cordon() => Patch(IsCordoned ? [] : new JsonObject { [Cordoned] = "true" }, new JsonObject { ["unschedulable"] = true });

    /// <summary>The patch that cordons it, taints it and keeps which volumes were attached.</summary>
    public JsonObject Cut(IEnumerable<string> volumes)
    {
        var annotations = new JsonObject { [Record] = string.Join(',', volumes) };
        if (!IsCordoned)
        {
            annotations[Cordoned] = "true";
        }

        var taints = new JsonArray([.. Taints().Where(taint => !IsOurs(taint)).Select(taint => taint!.DeepClone())]);
        taints.Add((JsonNode)new JsonObject { ["key"] = OutOfService, ["value"] = "nodeshutdown", ["effect"] = "NoExecute" });
        return Patch(annotations, new JsonObject { ["unschedulable"] = true, ["taints"] = taints });
    }

    /// <summary>The patch that takes back what <see cref="Cut"/> and <see cref="Cordon"/> did.</summary>
    public JsonObject Release()
    {
        var spec = new JsonObject { ["taints"] = new JsonArray([.. Taints().Where(taint => !IsOurs(taint)).Select(taint => taint!.DeepClone())]) };
        if (json["metadata"]?["annotations"]?[Cordoned] is not null)
        {
            spec["unschedulable"] = null;
        }

        return Patch(new JsonObject { [Record] = null, [Cordoned] = null }, spec);
    }

    // Taints are one list to the API server: a patch replaces all of them, so it must not apply to another state than was read.
    private JsonObject Patch(JsonObject annotations, JsonObject spec) => new()
    {
        ["metadata"] = new JsonObject { ["resourceVersion"] = Version, ["annotations"] = annotations },
        ["spec"] = spec,
    };

    private JsonArray Taints() => json["spec"]?["taints"] as JsonArray ?? [];

    private static bool IsOurs(JsonNode? taint) => KubeApi.Text(taint, "key") == OutOfService;
}
