namespace Cluster.Api.Contract;

/// <summary>The result of releasing orphaned locks.</summary>
public sealed record LockPurgeDocument
{
    /// <summary>The number of locks released, over all members that were asked.</summary>
    public required int Purged { get; init; }

    /// <summary>Members that did not respond, and why. They may still have released locks, so check again. Absent if all responded.</summary>
    public IReadOnlyList<string>? Missing { get; init; }
}
