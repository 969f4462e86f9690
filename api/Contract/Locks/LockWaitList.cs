namespace Cluster.Api.Contract;

/// <summary>The edges of a lock space's wait-for graph.</summary>
public sealed record LockWaitList
{
    /// <summary>The waits.</summary>
    public required IReadOnlyList<LockWaitDocument> Waits { get; init; }

    /// <summary>Pass this as <c>cursor</c> for the next page; absent on the last page.</summary>
    public string? Next { get; init; }

    /// <summary>True if a resource has too many waiters to list them all; absent if this page and the following ones are complete.</summary>
    public bool? Incomplete { get; init; }

    /// <summary>Members that did not answer, and why: waits on what they master are missing. Absent when all did.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>What members could not list, each after its node's name; absent if they listed all.</summary>
    public IReadOnlyList<string>? Omitted { get; init; }
}
