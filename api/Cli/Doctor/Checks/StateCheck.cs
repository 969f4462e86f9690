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
            .Select(each => new Finding(Of(cluster, each.Subject), each.Problem, each.Remedy));
    }

    /// <summary>Only of the answering node it is known.</summary>
    public static bool IsAboutToBeReset(ClusterDocument cluster, string node) => node == cluster.AnsweredBy && cluster.Watchdog is { Petted: false };

    private static Severity Of(ClusterDocument cluster, string subject) =>
        subject == "quorum"
        || IsAboutToBeReset(cluster, subject)
        || cluster.Nodes.Any(node => node.Name == subject && node.State == NodeState.Down)
        || cluster.Groups.Any(group => group.Name == subject && group.State == GroupState.Stopped)
            ? Severity.Serious
            : Severity.Warning;
}
