using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>
/// The readiness that the first daemon's judgement leaves open: that of its own node where its peers run an older release,
/// that of a cluster of one, and all of it with a daemon of 0.6.0.
/// </summary>
internal static class FencingCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        HashSet<string> judged =
        [
            .. examination.Reports
                .SelectMany(report => report.Cluster.Nodes.Where(node => report == examination.Reports[0] || !node.Stale))
                .Where(node => node.ReadinessCause is not null && examination.Cluster.Nodes.Count > 1)
                .Select(node => node.Name),
        ];
        NodeDocument[] open = [.. examination.Cluster.Nodes.Where(node => node is { State: NodeState.Up, Arbiter: false, Stale: false } && !judged.Contains(node.Name))];
        string[] without = [.. open.Where(HasNoDevice).Select(node => node.Name)];
        IEnumerable<Finding> found = open.Where(node => !HasNoDevice(node)).Select(node => Of(node, examination.Reports)).OfType<Finding>();

        // The check of the cluster has the details, but this one must not pass meanwhile.
        IReadOnlyList<AttentionDocument> items = examination.Cluster.Attention;
        if (items.FirstOrDefault(item => item.Cause == AttentionCauses.FencingFailed) is { } failed
            && !items.Any(item => Judgements.CheckOf(item.Cause) == "fencing"))
        {
            found = found.Append(new Finding(Severity.Warning, $"fencing of {failed.Subject} fails", "run: clusterctl status"));
        }

        return without.Length == 0 ? found : found.Prepend(new Finding(
            Severity.Warning,
            $"no fence device for {string.Join(", ", without)}",
            "add a fence device for each: clusterctl device add --help"));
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
        string details = $"see the result of each probe: clusterctl readiness {node.Name}";
        return node.Readiness switch
        {
            FenceReadiness.Ready => null,
            FenceReadiness.NotReady => new Finding(Severity.Warning, $"{node.Name} could not be fenced: {node.ReadinessBecause}", details),
            FenceReadiness.Degraded => new Finding(Severity.Warning, $"only some fence paths to {node.Name} work: {node.ReadinessBecause}", details),
            _ when ByFiles(node, reports) is { } sound => sound ? null : new Finding(
                Severity.Warning, $"{node.Name} could not be fenced: none of its devices in the daemons' files works", details),
            _ => new Finding(Severity.Notice, $"it is unknown whether {node.Name} could be fenced", "run clusterctl readiness on another node"),
        };
    }
}
