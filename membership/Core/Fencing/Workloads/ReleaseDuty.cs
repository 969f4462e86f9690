namespace Cluster.Membership;

/// <summary>What this node is to do in the orchestrator. Several nodes may act at once, so each step is repeatable.</summary>
/// <param name="IsMine">This node is the one that acts.</param>
/// <param name="Owed">Oldest first. The other voters get only those that are overdue.</param>
public sealed record ReleaseDuty(bool IsMine, IReadOnlyList<OwedRelease> Owed);
