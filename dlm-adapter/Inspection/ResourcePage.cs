namespace Cluster.Locks.Inspection;

/// <summary>Some of the resources that a member masters, or on which it keeps orphans.</summary>
public sealed record ResourcePage
{
    /// <summary>About the newest first, and then all that are below others; contended ones in the order in which they became so, those with orphans by name.</summary>
    public required IReadOnlyList<ResourceReport> Resources { get; init; }

    /// <summary>Where to go on; absent at the end.</summary>
    public string? Next { get; init; }

    /// <summary>On one page only: what the member could not list, and why; absent if it listed all.</summary>
    public string? Omitted { get; init; }
}
