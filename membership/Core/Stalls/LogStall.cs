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

    public override string ToString() => (CommitsStopped ? "commits have stopped" : "commits go on")
        + string.Concat(Nodes.Select(node => $"; node {node.Node.Value}: {node.Cause}"));
}
