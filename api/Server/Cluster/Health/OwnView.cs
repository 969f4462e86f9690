using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>The part of a node's view that no other node could report. Collected from all nodes, it is linear in total.</summary>
internal static class OwnView
{
    public static ClusterDocument Of(ClusterDocument view) => view with
    {
        Quorum = view.Quorum with { Learners = [] },
        Nodes = [.. view.Nodes.Where(node => node.Name == view.AnsweredBy)],
        OpenFenceOperations = [],
        Groups = [],
        Cuts = null,
        Services = null,
        Attention = [.. view.Attention.Where(item => item.Subject == view.AnsweredBy || !IsKnownToAll(item.Cause))],
        Summary = null,
    };

    private static bool IsKnownToAll(string? cause) => cause
        is AttentionCauses.NeverJoined or AttentionCauses.NodeSuspect or AttentionCauses.NodeDown or AttentionCauses.NodeFenced
        or AttentionCauses.RebootLoop or AttentionCauses.ReleasePending or AttentionCauses.Restarting or AttentionCauses.CutOff
        or AttentionCauses.FencingFailed or AttentionCauses.FencingHeld or AttentionCauses.AwaitsUnfencing
        or AttentionCauses.FenceDegraded or AttentionCauses.FenceNotReady or AttentionCauses.LogStalled
        or AttentionCauses.GroupWaiting or AttentionCauses.GroupStalled;
}
