using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>A member whose machine runs pods, copied from the replicated state.</summary>
internal sealed record Worker(uint Id, string Name, ulong Incarnation, string BootId, IReadOnlyList<string> Identities)
{
    /// <summary>The fence operation whose taint is not yet recorded as removed; 0 for none.</summary>
    public ulong TaintedBy { get; init; }

    /// <summary>Its daemon is not heard, so its boot may be outdated.</summary>
    public bool IsSilent { get; init; }

    /// <summary>The fence operation that waits only because its kubelet answers; 0 for none.</summary>
    public ulong HeldFence { get; init; }

    /// <summary>See <see cref="NodeRecord.IsBetweenPods"/>.</summary>
    public bool IsBetweenPods { get; init; }

    public static Worker[] AllOf(ClusterState state) =>
    [
        .. from node in state.Nodes
           where node is { HasWorkload: true, IsArbiter: false }
           where node.State is NodeLifeState.Up or NodeLifeState.Down
               || (node.IsBetweenPods && state.FeatureLevel >= FeatureLevels.Rollouts)
           join operation in state.OpenOperations on node.Id equals operation.Node into operations
           join release in state.Releases on node.Id equals release.Node into releases
           let open = !operations.Any() ? null : state.OpenOperation(node.Id, node.Incarnation)
           select new Worker(node.Id.Value, node.Name, node.Incarnation.Value, node.BootId, node.Identities)
           {
               IsSilent = node.IsSuspect || node.State != NodeLifeState.Up,
               IsBetweenPods = node.IsBetweenPods,
               HeldFence = open is { Hold: HoldCause.Kubelet } && !node.IsMaintained && !node.IsDraining ? open.Id.Value : 0,
               TaintedBy = releases.LastOrDefault(each => each.Release!.WasTainted)?.Id.Value ?? 0,
           },
    ];
}
