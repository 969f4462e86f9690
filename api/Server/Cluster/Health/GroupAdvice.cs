using Cluster.Api.Contract;
using Cluster.Api.Planning;
using GroupWaitKinds = Cluster.Membership.GroupWaitKinds;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Server.Cluster;

/// <summary>Groups that grant no locks. A service has items of its own.</summary>
internal static class GroupAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view) => view.Groups
        .Where(group => group.Kind != ServiceNames.HolderKind || !ServiceNames.IsOwnGroup(group.Name))
        .Where(group => group.Stall is not null || group.State is GroupState.Stopped or GroupState.Starting)
        .Where(group => group.Stall is not null || !(WaitsOnlyForSuspects(group) || IsInternalAndAwaitsFencing(group)))
        .Select(group => group.Stall is { } stall ? StallAdvice.Of(group, stall) : Waiting(group, view.IsLarge()));

    /// <summary>The groups in which a silent node blocks locks. It has no member in one that has set it aside.</summary>
    public static IEnumerable<GroupDocument> BlockedBy(NodeDocument node, ClusterDocument view) =>
        ClusterIndex.Of(view).GroupsOn(node.Name).UnionBy(ClusterIndex.Of(view).WaitingFor(node.Name), group => group.Name);

    /// <summary>An operator has never named the group of the supervisors.</summary>
    public static string Title(GroupDocument group) =>
        group.Name == ServiceNames.SupervisorGroup ? "the supervision of services" : $"group {group.Name}";

    // The failed node and its services have items of their own, and the other services do not wait for this group.
    private static bool IsInternalAndAwaitsFencing(GroupDocument group) =>
        ServiceNames.IsOwnGroup(group.Name) && group.Waits?.Any(wait => wait.Kind == GroupWaitKinds.Fencing) == true;

    // The suspect node's own item names such a group. The other members can't finish their recovery without it.
    private static bool WaitsOnlyForSuspects(GroupDocument group) =>
        group.Waits is { Count: > 0 } waits
        && waits.All(wait => wait.Kind is GroupWaitKinds.Suspect or GroupWaitKinds.Ack)
        && waits.Any(wait => wait.Kind == GroupWaitKinds.Suspect);

    private static AttentionDocument Waiting(GroupDocument group, bool isLarge)
    {
        IReadOnlyList<GroupWaitDocument> all = group.Waits ?? [];
        string waits = isLarge ? Advice.Few([.. all.Select(Brief)]) : string.Join(", ", all.Select(Brief));
        bool isStopped = group.State == GroupState.Stopped;
        string awaited = isLarge && all.Count > 1 ? "each failed node" : "that node";
        string remedy = WaitsFor(GroupWaitKinds.Fencing) ? $"the group continues as soon as {awaited} is proven stopped"
            : WaitsFor(GroupWaitKinds.Ack) ? "wait: its members are recovering; if one takes long, read its log"
            : WaitsFor(GroupWaitKinds.EndOfProcess) ? "if that process does not exit, kill it, or fence its node"
            : WaitsFor(GroupWaitKinds.Operator) ? "start that node, or fence it"
            : "wait: it continues by itself";
        AttentionDocument item = Advice.Warning(
            AttentionCauses.GroupWaiting,
            group.Name,
            $"{Title(group)} is {(isStopped ? "stopped" : "starting")}",
            waits.Length == 0 ? null : $"it waits for {waits}",
            remedy);
        return item.InProgress() with { Severity = isStopped ? AttentionSeverity.Serious : AttentionSeverity.Warning };

        bool WaitsFor(string kind) => all.Any(wait => wait.Kind == kind);
    }

    // How the fencing goes is in the node's own item.
    private static string Brief(GroupWaitDocument wait) =>
        wait.Kind == GroupWaitKinds.Fencing ? $"fencing of {wait.Node}" : wait.Text;
}
