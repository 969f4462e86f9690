namespace Cluster.Consensus;

/// <summary>A committed entry that a voter has had on its disk. An intact disk never loses it, so this never expires.</summary>
/// <param name="Node">The voter.</param>
/// <param name="Index">The entry.</param>
/// <param name="Term">The entry's term.</param>
public readonly record struct Receipt(NodeId Node, LogIndex Index, Term Term)
{
    /// <summary>Whether a log that ends so lacks the entry (Raft §5.4.1).</summary>
    public bool IsBeyond(LogIndex lastIndex, Term lastTerm) => Term > lastTerm || (Term == lastTerm && Index > lastIndex);
}
