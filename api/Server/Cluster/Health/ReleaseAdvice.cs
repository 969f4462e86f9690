using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Pods that are not released, and taints that are not removed.</summary>
internal static class ReleaseAdvice
{
    /// <summary>A taint is left out if the survey has a finding on its node, since that says why it stays.</summary>
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, IReadOnlyList<AttentionDocument> surveyed) => view.Nodes
        .Where(node => node.PendingRelease is { } release
            && (release.State != WorkloadDocument.Tainted || surveyed.All(item => item.Subject != node.Name)))
        .Select(node => Of(node.Name, node.PendingRelease!));

    private static AttentionDocument Of(string node, WorkloadDocument release) => release switch
    {
        { State: WorkloadDocument.Tainted } => Advice.Warning(
            AttentionCauses.ReleasePending,
            node,
            $"{node} is still out of service in Kubernetes",
            release.Obstacle,
            "wait until its kubelet reports a new boot and its old volumes are detached; "
                + "if it persists, run: kubectl get volumeattachments").InProgress(),
        { State: WorkloadDocument.Refused } => Advice.Serious(
            AttentionCauses.ReleasePending,
            node,
            $"the pods of {node} will not be released",
            release.Obstacle,
            $"check which machine runs the Node of {node}; only if that one is off, give the Node the taint "
                + "node.kubernetes.io/out-of-service, and remove it when the machine is back"),
        { Obstacle: not null } => Advice.Serious(
            AttentionCauses.ReleasePending,
            node,
            $"the pods of {node} are not yet released",
            release.Obstacle,
            $"check that the members can use the Kubernetes API server; it is retried. See: clusterctl fence history {node}"),
        _ => Advice.Warning(
            AttentionCauses.ReleasePending,
            node,
            $"the pods of {node} are being released",
            null,
            "wait; if it persists, start a member that has a kubernetes section").InProgress(),
    };
}
