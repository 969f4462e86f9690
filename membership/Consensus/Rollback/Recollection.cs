namespace Cluster.Consensus;

/// <summary>What the sender of a message knows of rolled-back disks.</summary>
/// <param name="Receipts">The newest receipt that it knows of each node.</param>
/// <param name="IsRolledBack">Its own disk was rolled back, and it has not caught up.</param>
/// <param name="IsLastResort">No leader can be elected without a rolled-back voter, and no voter has a newer log.</param>
public sealed record Recollection(IReadOnlyList<Receipt> Receipts, bool IsRolledBack, bool IsLastResort);
