namespace Cluster.Api.Contract;

/// <summary>A lock space: its group, and each member's report.</summary>
public sealed record LockSpaceDocument
{
    /// <summary>Its name; its group has the same.</summary>
    public required string Name { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>The group's state.</summary>
    public required GroupState State { get; init; }

    /// <summary>The newest generation that was started.</summary>
    public required ulong Generation { get; init; }

    /// <summary>Everything that the group and its members are waiting for. Empty when all members grant locks.</summary>
    public required IReadOnlyList<string> WaitsFor { get; init; }

    /// <summary>The members, by slot.</summary>
    public required IReadOnlyList<LockMemberDocument> Members { get; init; }
}
