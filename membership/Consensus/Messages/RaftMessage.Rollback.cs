namespace Cluster.Consensus;

/// <content>What shows a node that its disk was rolled back.</content>
public readonly partial record struct RaftMessage
{
    /// <summary>A <see cref="RaftMessageKind.Reminder"/>. It belongs to no term.</summary>
    /// <param name="from">The sender.</param>
    /// <param name="to">The receiver.</param>
    /// <param name="lastIndex">The last entry in the sender's log.</param>
    /// <param name="lastTerm">The term of that entry.</param>
    public static RaftMessage Reminder(NodeId from, NodeId to, LogIndex lastIndex, Term lastTerm) =>
        new() { Kind = RaftMessageKind.Reminder, From = from, To = to, Index = lastIndex, LogTerm = lastTerm };
}
