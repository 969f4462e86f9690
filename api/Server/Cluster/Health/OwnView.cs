using Cluster.Api.Contract;
using Cluster.Api.Planning;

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
        Attention =
        [
            .. view.Attention.Where(item => item.Subject == view.AnsweredBy || !(IsKnownToAll(item.Cause) || IsReadiness(item))),

            // For the devices of a file, only this daemon's probes show these. A sample is enough to raise the problem.
            .. view.Attention.Where(item => item.Subject != view.AnsweredBy && IsReadiness(item)).Take(LargeCluster.MaxSmall),
        ],
        Summary = null,
    };

    private static bool IsReadiness(AttentionDocument item) =>
        item.Cause is AttentionCauses.FenceDegraded or AttentionCauses.FenceNotReady;

    private static bool IsKnownToAll(string? cause) => cause
        is AttentionCauses.NeverJoined or AttentionCauses.NodeSuspect or AttentionCauses.NodeDown or AttentionCauses.NodeFenced
        or AttentionCauses.RebootLoop or AttentionCauses.ReleasePending or AttentionCauses.Restarting or AttentionCauses.CutOff
        or AttentionCauses.FencingFailed or AttentionCauses.FencingHeld or AttentionCauses.AwaitsUnfencing
        or AttentionCauses.LinkFlapping or AttentionCauses.NoFailover
        or AttentionCauses.LogStalled or AttentionCauses.GroupWaiting or AttentionCauses.GroupStalled;
}
