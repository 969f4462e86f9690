using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Membership;
using MemberCut = Cluster.Membership.Protocol.MemberCut;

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

    /// <summary>One document for each pair of nodes; null if there is no cut.</summary>
    public static CutDocument[]? CutsOf(IEnumerable<MemberCut> cuts, Func<NodeId, string> nameOf)
    {
        CutDocument[] pairs =
        [
            .. cuts.GroupBy(cut => (cut.Loser, Peer: cut.From == cut.Loser ? cut.To : cut.From)).Select(pair => new CutDocument(
                nameOf(new NodeId(pair.Key.Loser)),
                nameOf(new NodeId(pair.Key.Peer)),
                DateTimeOffset.FromUnixTimeMilliseconds(pair.Min(cut => cut.SinceUnixMs)).UtcDateTime,
                [.. pair.SelectMany(cut => cut.Groups).Distinct()],
                [.. pair.Select(cut => cut.Endpoint)])),
        ];
        return pairs.Length == 0 ? null : pairs;
    }

    /// <summary>The group's document with its stall, if it has one.</summary>
    /// <param name="group">The group.</param>
    /// <param name="stall">Its stall.</param>
    /// <param name="endsAfter">When the daemon ends the member if it is hung and idle; null for never.</param>
    public static GroupDocument With(GroupDocument group, GroupStall? stall, TimeSpan? endsAfter = null)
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
        string remedy = stall.IsCut ? StallAdvice.RemedyOfCut(group, node) : StallAdvice.Remedy(group, cause, node, endsAfter);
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
