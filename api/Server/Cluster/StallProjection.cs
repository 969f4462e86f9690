using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Cluster;

/// <summary>Stalls of the log and of groups as documents.</summary>
internal static class StallProjection
{
    public static LogStallDocument? Of(LogStall? stall, Func<NodeId, string> nameOf) => stall is null
        ? null
        : new LogStallDocument(
            stall.CommitsStopped,
            Of(stall.Cause),
            [.. stall.Nodes.Select(node => new StalledNodeDocument(nameOf(node.Node), Of(node.Cause)))]);

    /// <summary>The group's document with its stall, if it has one.</summary>
    public static GroupDocument With(GroupDocument group, GroupStall? stall)
    {
        if (stall is null)
        {
            return group;
        }

        GroupStallKind cause = stall.Cause switch
        {
            GroupStallCause.Hung => GroupStallKind.Hung,
            GroupStallCause.Unreachable => GroupStallKind.Unreachable,
            _ => GroupStallKind.Holder,
        };
        string node = stall.Member.NodeName;
        string remedy = StallAdvice.Remedy(group, cause, node);
        return group with { Stall = new GroupStallDocument(cause, stall.Member.Id.Value, node, stall.Detail, remedy) };
    }

    private static LogStallKind Of(LogStallCause cause) => cause switch
    {
        LogStallCause.LeaderDisk => LogStallKind.LeaderDisk,
        LogStallCause.FollowerDisk => LogStallKind.FollowerDisk,
        LogStallCause.Replication => LogStallKind.Replication,
        LogStallCause.Forwarding => LogStallKind.Forwarding,
        LogStallCause.Silent => LogStallKind.Silent,
        _ => LogStallKind.Unknown,
    };
}
