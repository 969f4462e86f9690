using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Groups that grant no locks.</summary>
internal static class GroupAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view) => view.Groups
        .Where(group => group.Stall is not null || group.State is GroupState.Stopped or GroupState.Starting)
        .Select(group => group.Stall is { } stall ? StallAdvice.Of(group, stall) : Waiting(group));

    private static AttentionDocument Waiting(GroupDocument group)
    {
        // How the fencing goes is in the node's own item.
        string waits = string.Join(", ", group.WaitsFor.Select(wait => IsFencing(wait) ? wait.Split(" (")[0] : wait));
        bool isStopped = group.State == GroupState.Stopped;
        string remedy = group.WaitsFor.Any(IsFencing) ? "the group continues as soon as that node is proven stopped"
            : group.WaitsFor.Any(wait => wait.StartsWith("ack", StringComparison.Ordinal))
                ? "wait: its members are recovering; if one takes long, read its log"
            : group.WaitsFor.Any(wait => wait.StartsWith("end of process", StringComparison.Ordinal))
                ? "if that process does not exit, kill it, or fence its node"
            : group.WaitsFor.Any(wait => wait.StartsWith("an operator", StringComparison.Ordinal))
                ? "start that node, or fence it"
                : "wait: it continues by itself";
        AttentionDocument item = Advice.Warning(
            AttentionCauses.GroupWaiting,
            group.Name,
            $"group {group.Name} is {(isStopped ? "stopped" : "starting")}",
            waits.Length == 0 ? null : $"it waits for {waits}",
            remedy);
        return item.InProgress() with { Severity = isStopped ? AttentionSeverity.Serious : AttentionSeverity.Warning };
    }

    private static bool IsFencing(string wait) => wait.StartsWith("fencing", StringComparison.Ordinal);
}
