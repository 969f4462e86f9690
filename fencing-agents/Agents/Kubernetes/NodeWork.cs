using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>What a node still has according to the API server.</summary>
internal static class NodeWork
{
    private const string Mirror = "kubernetes.io/config.mirror";

    public static string PathOf(string node) => $"api/v1/nodes/{Uri.EscapeDataString(node)}";

    /// <summary>All pods of a node.</summary>
    public static Task<List<JsonObject>> PodsAsync(KubeApi api, string node) => api.ListAsync(
        $"api/v1/pods?fieldSelector={Uri.EscapeDataString($"spec.nodeName={node}")}", pod => KeepIfOn(node, pod));

    /// <summary>A copy of an object without its largest unused parts. Unlike a clone, it does not keep its page alive.</summary>
    public static JsonObject Trim(JsonObject item)
    {
        (item["metadata"] as JsonObject)?.Remove("managedFields");
        (item["spec"] as JsonObject)?.Remove("containers");
        (item["spec"] as JsonObject)?.Remove("initContainers");
        (item["status"] as JsonObject)?.Remove("images");
        var annotations = item["metadata"]?["annotations"] as JsonObject ?? [];
        foreach (var key in annotations.Select(each => each.Key).ToArray())
        {
            if (key != Mirror && !key.StartsWith("fencing.cluster/", StringComparison.Ordinal))
            {
                annotations.Remove(key);
            }
        }

        return JsonNode.Parse(item.ToJsonString())!.AsObject();
    }

    /// <summary>
    /// The pods without those that stand for the node itself: static ones, which only its kubelet can remove, and
    /// those of a daemon set, which come back at once.
    /// </summary>
    public static List<(string Path, string Uid)> Deletable(IEnumerable<JsonObject> pods) =>
        [.. pods.Where(pod => !StandsForNode(pod)).Select(PlaceOf)];

    /// <summary>The pods that a kubelet refuses to start under the out-of-service taint, those of StatefulSets first.</summary>
    /// <remarks>
    /// Those made after the taint never ran, and are left out: a controller whose template names the node makes them without end.
    /// </remarks>
    public static List<KubePod> Evicted(KubeApi api, IEnumerable<JsonObject> pods, NodeObject node) =>
    [
        .. pods
            .Where(pod => !IsMirror(pod) && node.Mark?.Precedes(KubeApi.Text(pod, "metadata", "creationTimestamp")) != true)
            .Where(pod => !(pod["spec"]?["tolerations"] as JsonArray ?? []).Any(each => Tolerates(each, node.TaintValue)))
            .OrderByDescending(pod => IsOwnedBy(pod, "StatefulSet"))
            .Select(pod => new KubePod(api, pod)),
    ];

    /// <summary>The volume attachments of a node.</summary>
    public static Task<List<JsonObject>> AttachmentsAsync(KubeApi api, string node) =>
        api.ListAsync("apis/storage.k8s.io/v1/volumeattachments", attachment => KeepIfOn(node, attachment));

    public static (string Path, string Uid) PlaceOf(JsonObject pod) => (
        $"api/v1/namespaces/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "namespace"))}"
            + $"/pods/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "name"))}",
        KubeApi.Text(pod, "metadata", "uid"));

    private static JsonObject? KeepIfOn(string node, JsonObject item) =>
        KubeApi.Text(item, "spec", "nodeName") == node ? Trim(item) : null;

    private static bool Tolerates(JsonNode? toleration, string value) =>
        KubeApi.Text(toleration, "effect") is "" or "NoExecute"
        && KubeApi.Text(toleration, "key") is "" or NodeObject.OutOfService
        && (KubeApi.Text(toleration, "operator") == "Exists" || KubeApi.Text(toleration, "value") == value);

    private static bool StandsForNode(JsonObject pod) => IsMirror(pod) || IsOwnedBy(pod, "DaemonSet");

    private static bool IsMirror(JsonObject pod) => pod["metadata"]?["annotations"]?[Mirror] is not null;

    private static bool IsOwnedBy(JsonObject pod, string kind) =>
        (pod["metadata"]?["ownerReferences"] as JsonArray ?? []).Any(owner => KubeApi.Text(owner, "kind") == kind);
}
