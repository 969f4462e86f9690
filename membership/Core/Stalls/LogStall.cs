using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>The replicated log does not advance although heartbeats pass (L4), everywhere or at some nodes.</summary>
/// <param name="CommitsStopped">The leader has entries that it can't commit. Otherwise a majority goes on.</param>
/// <param name="Cause">Why commits have stopped; if they have not, the cause of the first node.</param>
/// <param name="Nodes">The nodes at fault, by cause and number.</param>
public sealed record LogStall(bool CommitsStopped, LogStallCause Cause, IReadOnlyList<StalledNode> Nodes)
{
    public bool Equals(LogStall? other) =>
        other is not null && CommitsStopped == other.CommitsStopped && Cause == other.Cause && Nodes.SequenceEqual(other.Nodes);

    public override int GetHashCode() => (Nodes.Count << 8) | (int)Cause;

    public override string ToString() => Describe(_ => null);

    /// <summary>The stall in words, for the log.</summary>
    /// <param name="nameOf">A node's name; null when it is not known.</param>
    public string Describe(Func<NodeId, string?> nameOf) => (CommitsStopped ? "commits have stopped" : "commits continue")
        + string.Concat(Nodes.Select(node => $"; {nameOf(node.Node) ?? $"node {node.Node.Value}"} {Symptom(node.Cause)}"));

    private static string Symptom(LogStallCause cause) => cause switch
    {
        LogStallCause.LeaderDisk => "is the leader, and its disk does not complete writes",
        LogStallCause.FollowerDisk => "has a disk that does not complete writes",
        LogStallCause.Replication => "answers heartbeats, but log entries do not reach it",
        LogStallCause.Forwarding => "can't get its requests to the leader",
        LogStallCause.Silent => "does not answer",
        _ => "is affected for an unknown reason",
    };
}
