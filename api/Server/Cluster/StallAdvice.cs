using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Names the cause of a stall, and what an operator can do about it (L4). Pure.</summary>
internal static class StallAdvice
{
    /// <summary>One item if commits have stopped; otherwise one for each node at fault.</summary>
    public static IEnumerable<AttentionDocument> Of(LogStallDocument stall, string leader)
    {
        if (!stall.CommitsStopped)
        {
            return stall.Nodes.Select(node => Advice.Warning(
                AttentionCauses.LogStalled,
                node.Node,
                Problem(node.Cause, [node.Node], leader),
                "lock managers there can't join, leave or recover",
                Remedy(node.Cause, node.Node, leader)));
        }

        string[] Nodes(LogStallKind cause) => [.. stall.Nodes.Where(node => node.Cause == cause).Select(node => node.Node)];
        IEnumerable<string> causes = stall.Nodes.Select(node => node.Cause).Prepend(stall.Cause).Distinct()
            .Select(cause => Problem(cause, Nodes(cause), leader));
        return
        [
            Advice.Serious(
                AttentionCauses.CommitsStopped,
                "quorum",
                $"the leader {leader} can't commit",
                $"{string.Join("; ", causes)}; no failed node is declared down or fenced",
                Remedy(stall.Cause, string.Join(", ", Nodes(stall.Cause)), leader)),
        ];
    }

    public static AttentionDocument Of(GroupDocument group, GroupStallDocument stall) =>
        Advice.Serious(
            AttentionCauses.GroupStalled, group.Name, $"{GroupAdvice.Title(group)} is stalled", stall.Detail, stall.Remedy);

    public static string RemedyOfCut(GroupDocument group, string node) =>
        "check the network and firewalls between the lock managers' addresses; if the cut outlasts the tolerance, "
        + (group.KernelLockSpace is null ? $"the member on {node} is expelled" : $"{node} is fenced");

    public static string Remedy(GroupDocument group, GroupStallKind cause, string node, TimeSpan? endsAfter) => cause switch
    {
        GroupStallKind.Hung when endsAfter is { } limit =>
            $"{(group.KernelLockSpace is null ? "resume or end that process" : "restart cluster-dlmd")} on {node}; otherwise "
            + $"clusterd ends it after {(long)limit.TotalMilliseconds} ms, or later while it uses the CPU. "
            + "If that does not help, "
            + $"{(group.KernelLockSpace is null ? "it is expelled" : $"{node} is fenced")} after {group.AckDeadlineMs} ms",
        GroupStallKind.Hung when group.KernelLockSpace is not null =>
            $"restart cluster-dlmd on {node}; otherwise {node} is fenced after {group.AckDeadlineMs} ms",
        GroupStallKind.Hung => $"resume or end that process on {node}; otherwise "
            + $"{(group.LateMember == "fence" ? $"{node} is fenced" : "it is expelled")} after {group.AckDeadlineMs} ms",
        GroupStallKind.Unreachable when group.KernelLockSpace is not null =>
            $"check the network and firewalls between the nodes. To see the ports: clusterctl groups {group.Name}",
        GroupStallKind.Unreachable => "check the network and firewalls between the lock managers' addresses; otherwise "
            + $"the member on {node} is expelled after {group.AckDeadlineMs} ms. "
            + $"To see the addresses: clusterctl groups {group.Name}",
        _ => $"make each process that is named release its locks, or end it on {node}; if that is impossible, run: "
            + $"clusterctl fence {node} --reason TEXT",
    };

    private static string Problem(LogStallKind cause, string[] nodes, string leader)
    {
        string names = string.Join(", ", nodes);
        bool isOne = nodes.Length == 1;
        return cause switch
        {
            LogStallKind.LeaderDisk or LogStallKind.FollowerDisk => $"log writes on {names} are not synced to disk",
            LogStallKind.Replication =>
                $"{names} {(isOne ? "answers heartbeats but takes" : "answer heartbeats but take")} no log entries",
            LogStallKind.Forwarding => $"requests from {names} do not reach the leader {leader}",
            LogStallKind.Silent => $"{names} {(isOne ? "does" : "do")} not answer",
            _ => isOne ? $"the log does not advance on {names}" : "the cause is not known",
        };
    }

    private static string Remedy(LogStallKind cause, string names, string leader) => cause switch
    {
        LogStallKind.LeaderDisk or LogStallKind.FollowerDisk =>
            $"check the disk of the data folder on {names}, and the kernel's log there; it continues when the disk does",
        LogStallKind.Replication or LogStallKind.Forwarding =>
            $"check that TCP passes between {leader} and {names}, also in large packets (firewall, MTU); "
                + $"to see the connections, run on {leader}: clusterctl links",
        _ => $"wait if a voter is catching up; otherwise read the log of {leader}, and run there: clusterctl links",
    };
}
