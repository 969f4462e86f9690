using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The order of <see cref="ClusterState.ExecutorsFor"/>. Its first members are found without a look at all nodes: when a rack
/// fails, every member asks for them once for each failed node.
/// </summary>
internal static class ExecutorRanking
{
    public static IEnumerable<NodeRecord> Of(ClusterState state, NodeRecord target, FenceLevel level, NodeId preferred)
    {
        NodeRecord? first = state.FindNode(preferred);
        IEnumerable<PathRecord> paths = level.Devices.Count > 0 ? state.PathsTo(target.Id) : state.FilePathsTo(target.Id);
        NodeRecord?[] reporters = [.. paths.Select(path => path.Reporter).Distinct().Order().Select(state.FindNode)];
        return Rank(reporters, true).Concat(Rank(state.Nodes, null)).Concat(Rank(reporters, false));

        IEnumerable<NodeRecord> Rank(IEnumerable<NodeRecord?> nodes, bool? canCarryOut) => nodes
            .Where(node => node != first)
            .Prepend(first)
            .OfType<NodeRecord>()
            .Where(node => node is { IsHeard: true }
                && node != target
                && state.CanCarryOut(node, level, target.Id) == canCarryOut);
    }
}
