namespace Cluster.Membership;

/// <summary>What this node is to do in the orchestrator. Two nodes may briefly both act, so each step is repeatable.</summary>
/// <param name="IsMine">This node is the one that acts.</param>
/// <param name="Owed">Oldest first; empty on the other nodes.</param>
public sealed record ReleaseDuty(bool IsMine, IReadOnlyList<OwedRelease> Owed);
