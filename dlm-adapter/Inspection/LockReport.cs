namespace Cluster.Locks.Inspection;

/// <summary>One lock as its master sees it.</summary>
public sealed record LockReport
{
    /// <summary>Its identity: the member that asked for it, and that member's number for it.</summary>
    public required string Id { get; init; }

    /// <summary>The member whose user holds or wants it.</summary>
    public required ulong Member { get; init; }

    /// <summary>The node of that member; absent if the member has left the group.</summary>
    public string? Node { get; init; }

    /// <summary>The process that holds or wants it; absent if its member did not name one, as release 0.6.0 does not.</summary>
    public LockProcess? Process { get; init; }

    /// <summary><c>granted</c>, <c>converting</c> or <c>waiting</c>.</summary>
    public required string State { get; init; }

    /// <summary>The mode that is held; absent while it waits for its first grant.</summary>
    public string? Mode { get; init; }

    /// <summary>The mode that is waited for; absent when none is.</summary>
    public string? Wants { get; init; }

    /// <summary>What it covers, inclusive, as <c>0-4095</c> or <c>4096-end</c>; absent for the whole resource.</summary>
    public string? Range { get; init; }

    /// <summary>The token of what is held; absent when nothing is.</summary>
    public ulong? Token { get; init; }

    /// <summary>True when its owner is gone and it was kept; only where orphans were asked for.</summary>
    public bool? Orphan { get; init; }

    /// <summary>The locks that must change before it can be granted; absent when it does not wait.</summary>
    public IReadOnlyList<string>? WaitsFor { get; init; }
}
