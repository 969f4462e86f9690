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
        [.. pods.Where(pod => !StandsForNode(pod)).Select(pod => (
            $"api/v1/namespaces/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "namespace"))}/pods/{Uri.EscapeDataString(KubeApi.Text(pod, "metadata", "name"))}",
            KubeApi.Text(pod, "metadata", "uid")))];

    /// <summary>The volume attachments of a node.</summary>
    public static async Task<List<JsonObject>> AttachmentsAsync(KubeApi api, string node)
    {
        var attachments = await api.ListAsync("apis/storage.k8s.io/v1/volumeattachments").ConfigureAwait(false);
        return attachments.FindAll(attachment => KubeApi.Text(attachment, "spec", "nodeName") == node);
    }

    private static bool StandsForNode(JsonObject pod) =>
        pod["metadata"]?["annotations"]?[Mirror] is not null
        || (pod["metadata"]?["ownerReferences"] as JsonArray ?? []).Any(owner => KubeApi.Text(owner, "kind") == "DaemonSet");
}
