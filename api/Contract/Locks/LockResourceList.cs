namespace Cluster.Api.Contract;

/// <summary>Resources of a lock space with their locks.</summary>
public sealed record LockResourceList
{
    /// <summary>Ordered by master, then in each master's own order.</summary>
    public required IReadOnlyList<LockResourceDocument> Resources { get; init; }

    /// <summary>Pass this as <c>cursor</c> for the next page; absent on the last page.</summary>
    public string? Next { get; init; }

    /// <summary>Members that did not answer, and why: what they master is missing. Absent when all did.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>What members could not list, each after its node's name; absent if they listed all.</summary>
    public IReadOnlyList<string>? Omitted { get; init; }
}
