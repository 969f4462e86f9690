namespace Cluster.Locks.Mastering;

/// <summary>Why an operation of this member's users ended as <see cref="LockStatus.Deadlock"/> after it had waited.</summary>
/// <param name="Id">The lock.</param>
/// <param name="Operation">The operation that was refused.</param>
/// <param name="Cycle">
/// Who waited for whom: the owner of each edge's blocker is that of the next edge's waiter, and of the first after the last,
/// which is the refused one.
/// </param>
public sealed record BrokenDeadlock(LockId Id, uint Operation, IReadOnlyList<WaitEdge> Cycle);
