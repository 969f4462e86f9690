using Cluster.Locks.Inspection;

namespace Cluster.Api.Contract;

/// <summary>A resource of a lock space.</summary>
public sealed record LockResourceDocument
{
    /// <summary>The node whose member masters it; for a resource with orphans, the node whose member keeps them.</summary>
    public required string Master { get; init; }

    /// <summary>That member's report of the resource.</summary>
    public required ResourceReport Resource { get; init; }
}
