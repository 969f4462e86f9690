namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>What the controller knows of one lock space.</summary>
internal sealed record SpaceStatus
{
    /// <summary>The kernel was started for the newest generation. It may still be recovering.</summary>
    public required bool IsRunning { get; init; }

    /// <summary>This node's group membership is over.</summary>
    public bool IsEnded { get; init; }

    /// <summary>Why it is not running, such as <c>fencing of n3</c>.</summary>
    public string? WaitsFor { get; init; }

    public required bool LeaseHeld { get; init; }

    public required ulong Generation { get; init; }

    /// <summary>How often the kernel was started.</summary>
    public long Recoveries { get; init; }

    /// <summary>This node's member id.</summary>
    public required ulong Member { get; init; }

    /// <summary>The nodes that the kernel was given.</summary>
    public required IReadOnlyList<SpaceNode> Nodes { get; init; }
}
