using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Whether each node could be fenced if it failed now.</summary>
internal static class FencingCheck
{
    /// <summary>Whether all that the daemon says of a node is that it is not ready to be fenced: then it is told here and not twice.</summary>
    public static bool TellsAll(ClusterDocument cluster, NodeDocument node) =>
        node is { State: NodeState.Up, AwaitsUnfencing: false, Readiness: FenceReadiness.NotReady or FenceReadiness.Degraded }
        && !StateCheck.IsAboutToBeReset(cluster, node.Name)
        && !cluster.OpenFenceOperations.Any(operation => operation.Node == node.Name)
        && !cluster.Quorum.VotersWithoutLog.Contains(node.Name)
        && cluster.Quorum.Stall?.Nodes.Any(stalled => stalled.Node == node.Name) != true
        && !cluster.Quorum.LeftToOperator.Contains(node.Name)
        && !cluster.Groups.Any(group => group.Name == node.Name);

    public static IEnumerable<Finding> Run(Examination examination)
    {
        NodeDocument[] up = [.. examination.Cluster.Nodes.Where(node => node.State == NodeState.Up)];
        string[] without = [.. up.Where(HasNoDevice).Select(node => node.Name)];
        IEnumerable<Finding> found = up.Where(node => !HasNoDevice(node)).Select(node => Of(node, examination.Reports)).OfType<Finding>();
        return without.Length == 0 ? found : found.Prepend(new Finding(
            Severity.Warning,
            $"no device can fence {string.Join(", ", without)}: what a node without one held waits for somebody's word when it fails",
            "give the cluster devices for them: clusterctl device --help"));
    }

    /// <summary>Whether neither the cluster nor the answering daemon's file names a device for it.</summary>
    public static bool HasNoDevice(NodeDocument node) => node is { Readiness: FenceReadiness.Unknown, FenceLevels.Count: 0 };

    /// <summary>Whether a device in a daemon's own file works, which the cluster knows nothing of; null when none was probed.</summary>
    private static bool? ByFiles(NodeDocument node, IReadOnlyList<NodeReport> reports)
    {
        double[] paths = [.. reports.Where(report => report.Node != node.Name).SelectMany(report => report.Metrics.All("cluster_fence_path_sound", "node", node.Name))];
        return paths.Length == 0 ? null : paths.Contains(1);
    }

    private static Finding? Of(NodeDocument node, IReadOnlyList<NodeReport> reports)
    {
        string details = $"see what each way says: clusterctl readiness {node.Name}";
        return node.Readiness switch
        {
            FenceReadiness.Ready => null,
            FenceReadiness.NotReady => new Finding(Severity.Warning, $"{node.Name} could not be fenced: {node.ReadinessBecause}", details),
            FenceReadiness.Degraded => new Finding(Severity.Warning, $"{node.Name} could be fenced only by a part of what is configured: {node.ReadinessBecause}", details),
            _ when ByFiles(node, reports) is { } sound => sound ? null : new Finding(
                Severity.Warning, $"{node.Name} could not be fenced: no device for it in the daemons' own files answers as it should", details),
            _ => new Finding(Severity.Notice, $"nobody has probed yet whether {node.Name} could be fenced", "ask again in a minute"),
        };
    }
}
