using Cluster.Locks.Inspection;

namespace Cluster.Api.Contract;

/// <summary>A member of a lock space.</summary>
public sealed record LockMemberDocument
{
    /// <summary>The id of this group membership: the log index of its join.</summary>
    public required ulong Member { get; init; }

    /// <summary>The node it runs on.</summary>
    public required string Node { get; init; }

    /// <summary>The member's own report; absent if it did not respond.</summary>
    public LockMemberReport? Report { get; init; }

    /// <summary>Why it did not answer; absent when it did.</summary>
    public string? Problem { get; init; }
}
