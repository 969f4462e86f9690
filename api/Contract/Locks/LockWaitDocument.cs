using Cluster.Locks.Inspection;

namespace Cluster.Api.Contract;

/// <summary>A lock that waits, and one that it waits for.</summary>
/// <param name="Resource">The resource of both locks.</param>
/// <param name="Waiter">The lock that waits.</param>
/// <param name="WaiterNode">The node of its user; empty when that has left the group.</param>
/// <param name="Wants">The mode it waits for.</param>
/// <param name="Holder">The lock that must change first.</param>
/// <param name="HolderNode">The node of its user; empty when that has left the group.</param>
/// <param name="Holds">The mode that it holds; absent when it waits too and is before the waiter in the queue.</param>
public sealed record LockWaitDocument(
    string Resource, string Waiter, string WaiterNode, string Wants, string Holder, string HolderNode, string? Holds)
{
    /// <summary>The range of the lock that waits; absent for the whole resource.</summary>
    public string? WaiterRange { get; init; }

    /// <summary>The range of the lock that it waits for; absent for the whole resource.</summary>
    public string? HolderRange { get; init; }

    /// <summary>The process that waits; absent if its member did not name one.</summary>
    public LockProcess? WaiterProcess { get; init; }

    /// <summary>The process that it waits for; absent if its member did not name one.</summary>
    public LockProcess? HolderProcess { get; init; }
}
