using Cluster.Membership;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>A member that is up and runs pods, copied from the replicated state.</summary>
internal sealed record Worker(uint Id, string Name, ulong Incarnation, string BootId, IReadOnlyList<string> Identities)
{
    /// <summary>The fence operation whose taint is not yet recorded as removed; 0 for none.</summary>
    public ulong TaintedBy { get; init; }

    public static Worker[] AllOf(ClusterState state) =>
    [
        .. from node in state.Nodes
           where node is { HasWorkload: true, IsArbiter: false, State: NodeLifeState.Up, IsSuspect: false }
           select new Worker(node.Id.Value, node.Name, node.Incarnation.Value, node.BootId, node.Identities)
           {
               TaintedBy = state.Releases.LastOrDefault(each => each.Node == node.Id && each.Release!.WasTainted)?.Id.Value ?? 0,
           },
    ];
}
