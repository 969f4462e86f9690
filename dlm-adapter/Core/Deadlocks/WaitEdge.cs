namespace Cluster.Locks.Mastering;

/// <summary>One edge of the wait-for graph: an operation that waits, and one lock that it waits for.</summary>
/// <param name="Resource">What both locks are on.</param>
/// <param name="Waiter">The lock that waits.</param>
/// <param name="Operation">Its operation. A lock never has the same one twice.</param>
/// <param name="Wanted">The mode that it waits for.</param>
/// <param name="Owner">Whose lock it is; null for one that stands for itself.</param>
/// <param name="Priority">Its <see cref="WaitTerms.Priority"/>.</param>
/// <param name="Since">
/// When the wait began, counted from when its member had recovered this generation: clocks of two machines have nothing else in
/// common. Whoever compares two waits comes to the same answer.
/// </param>
/// <param name="Blocker">What keeps it waiting, as the resource's master says; null for the last one of a search.</param>
public sealed record WaitEdge(
    ResourceName Resource,
    LockId Waiter,
    uint Operation,
    LockMode Wanted,
    string? Owner,
    int Priority,
    TimeSpan Since,
    LockBlocker? Blocker = null)
{
    /// <summary>The most edges that a search follows. A longer deadlock is not found.</summary>
    public const int MostInSearch = 64;

    /// <summary>
    /// Which of the waits in a deadlock has to end: that with the lowest priority, and of several the youngest.
    /// </summary>
    internal bool IsRatherVictimThan(WaitEdge other) =>
        Priority != other.Priority ? Priority < other.Priority
        : Since != other.Since ? Since > other.Since
        : Waiter > other.Waiter;
}
