using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>What a node still has according to the API server.</summary>
internal static class NodeWork
{
    private const string Mirror = "kubernetes.io/config.mirror";

    public static string PathOf(string node) => $"api/v1/nodes/{Uri.EscapeDataString(node)}";

    /// <summary>All pods of a node.</summary>
    public static async Task<List<JsonObject>> PodsAsync(KubeApi api, string node)
    {
        var pods = await api.ListAsync($"api/v1/pods?fieldSelector={Uri.EscapeDataString($"spec.nodeName={node}")}").ConfigureAwait(false);
        return pods.FindAll(pod => KubeApi.Text(pod, "spec", "nodeName") == node);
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
    public static List<(string Path, string Uid)> Evicted(IEnumerable<JsonObject> pods, NodeObject node) =>
    [
        .. pods
            .Where(pod => !IsMirror(pod) && node.Mark?.Precedes(KubeApi.Text(pod, "metadata", "creationTimestamp")) != true)
            .Where(pod => !(pod["spec"]?["tolerations"] as JsonArray ?? []).Any(each => Tolerates(each, node.TaintValue)))
            .OrderByDescending(pod => IsOwnedBy(pod, "StatefulSet"))
            .Select(PlaceOf),
    ];

    /// <summary>The volume attachments of a node.</summary>
    public static async Task<List<JsonObject>> AttachmentsAsync(KubeApi api, string node)
    {
        var attachments = await api.ListAsync("apis/storage.k8s.io/v1/volumeattachments").ConfigureAwait(false);
        return attachments.FindAll(attachment => KubeApi.Text(attachment, "spec", "nodeName") == node);
    }

    private static (string Path, string Uid) PlaceOf(JsonObject pod) => (
        $"api/v1/namespaces/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "namespace"))}"
            + $"/pods/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "name"))}",
        KubeApi.Text(pod, "metadata", "uid"));

    private static bool Tolerates(JsonNode? toleration, string value) =>
        KubeApi.Text(toleration, "effect") is "" or "NoExecute"
        && KubeApi.Text(toleration, "key") is "" or NodeObject.OutOfService
        && (KubeApi.Text(toleration, "operator") == "Exists" || KubeApi.Text(toleration, "value") == value);

    private static bool StandsForNode(JsonObject pod) => IsMirror(pod) || IsOwnedBy(pod, "DaemonSet");

    private static bool IsMirror(JsonObject pod) => pod["metadata"]?["annotations"]?[Mirror] is not null;

    private static bool IsOwnedBy(JsonObject pod, string kind) =>
        (pod["metadata"]?["ownerReferences"] as JsonArray ?? []).Any(owner => KubeApi.Text(owner, "kind") == kind);
}
