using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Compares a member that is up with its Node, and removes the taint of its former boot.</summary>
internal static class WorkerCheck
{
    /// <summary>Why its pods would not be released if it failed now; null if they would.</summary>
    public static AttentionDocument? Mismatch(Worker worker, KubeNode? node) => node switch
    {
        null => Item(worker, "has no Node in Kubernetes", null, "start its kubelet, or name its Node in kubernetes.nodeNames"),
        _ when node.IsOtherThan(worker.Identities) => Item(
            worker,
            "is another machine than its Node",
            $"Node {node.Name} has the system UUID {node.SystemUuid}",
            "correct kubernetes.nodeNames or fencing.identities"),
        _ when node.BootId != worker.BootId => Item(
            worker,
            "is on another boot than its Node",
            $"Node {node.Name} has the boot '{node.BootId}'",
            "check that its kubelet runs, and that this is its Node"),
        _ => null,
    };

    /// <summary>For a worker without a <see cref="Mismatch"/>. Removes the taint if it may, and if this daemon acts.</summary>
    /// <returns>Why a taint stays; null if none does.</returns>
    public static async Task<AttentionDocument?> UntaintAsync(Worker worker, KubeNode node, bool acts)
    {
        const string Tainted = "is still tainted out of service";
        string byHand = $"kubectl taint node {node.Name} node.kubernetes.io/out-of-service-";
        if (node.Mark is not { } mark)
        {
            return node.HasForeignTaint ? Item(worker, Tainted, "clusterd did not set that taint", byHand) : null;
        }

        if (mark.BootId == node.BootId)
        {
            return Item(worker, Tainted, "it has not rebooted since it was reported stopped", "reboot it");
        }

        IReadOnlyList<string> left = await node.LeftoversAsync().ConfigureAwait(false);
        if (acts && left.Count == 0 && await node.UntaintAsync().ConfigureAwait(false))
        {
            return null;
        }

        string detail = $"waiting for {(left.Count > 0 ? Advice.Few(left) : "its old pods and attachments")} to go";
        return Item(worker, Tainted, detail, "if that lasts, check their finalizers and the storage driver").InProgress();
    }

    private static AttentionDocument Item(Worker worker, string headline, string? detail, string remedy) =>
        Advice.Warning(AttentionCauses.Kubernetes, worker.Name, $"{worker.Name} {headline}", detail, remedy);
}
