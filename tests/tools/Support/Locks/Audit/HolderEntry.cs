using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>A lock or a request, as the member of its user knows it.</summary>
/// <param name="Root">The root of its tree.</param>
/// <param name="Resource">What it is on; for a sub-lock the name below its parent's resource.</param>
/// <param name="Route">The member that the tree's route names.</param>
/// <param name="State">What it is doing.</param>
internal sealed record HolderEntry(ResourceName Root, ResourceName Resource, MemberId Route, LocalLockState State)
{
    public LockId Parent { get; init; }

    /// <summary>Null until its first grant.</summary>
    public LockMode? Held { get; init; }

    public FencingToken Token { get; init; }

    public LockMode Requested { get; init; }

    /// <summary>The addressee of the operation under way; none while that is not sent.</summary>
    public MemberId SentTo { get; init; }

    public LockRange? Range { get; init; }

    /// <summary>Its copy of the value block; none unless that is valid.</summary>
    public ValueContents Value { get; init; }

    /// <summary>Nothing may be requested in its tree until a lock summary names that.</summary>
    public bool AwaitsSummary { get; init; }
}
