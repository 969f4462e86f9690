using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>What the daemon itself says needs a look: quorum, nodes that are down, fencing that fails or is held back, groups that wait.</summary>
internal static class StateCheck
{
    public static string Fine(Examination examination)
    {
        QuorumDocument quorum = examination.Cluster.Quorum;
        return string.Create(
            CultureInfo.InvariantCulture, $"quorate, {quorum.VotesUp} of {quorum.Votes} votes up, {quorum.Majority} needed; leader {quorum.Leader}; no node is down and no group waits");
    }

    public static IEnumerable<Finding> Run(Examination examination)
    {
        ClusterDocument cluster = examination.Cluster;
        return cluster.Attention
            .Where(each => !cluster.Nodes.Any(node => node.Name == each.Subject && FencingCheck.TellsAll(cluster, node)))
            .Select(each => new Finding(Of(cluster, each.Subject), each.Problem, each.Remedy))
            .Concat(StallsSeenElsewhere(examination));
    }

    /// <summary>Only of the answering node it is known.</summary>
    public static bool IsAboutToBeReset(ClusterDocument cluster, string node) => node == cluster.AnsweredBy && cluster.Watchdog is { Petted: false };

    /// <summary>The answering daemon may be of a release that knows no stalls, or may not hear the node that has one.</summary>
    private static IEnumerable<Finding> StallsSeenElsewhere(Examination examination) => examination.Reports
        .Where(report => report.Cluster.Quorum.Stall is not null && examination.Cluster.Quorum.Stall is null)
        .Take(1)
        .Select(report => new Finding(
            report.Cluster.Quorum.Stall!.CommitsStopped ? Severity.Serious : Severity.Warning,
            $"{report.Node} reports that the replicated log is stalled",
            $"see the cause: clusterctl status on {report.Node}"));

    private static Severity Of(ClusterDocument cluster, string subject) =>
        subject == "quorum"
        || IsAboutToBeReset(cluster, subject)
        || cluster.Nodes.Any(node => node.Name == subject && node.State == NodeState.Down)
        || cluster.Groups.Any(group => group.Name == subject && (group.State == GroupState.Stopped || group.Stall is not null))
            ? Severity.Serious
            : Severity.Warning;
}
