namespace Cluster.Locks.Inspection;

/// <summary>The deadlines on blocking notices at one lockd.</summary>
public sealed record NoticeDeadlineReport
{
    /// <summary>How long a holder may take to answer a notice or report progress, in milliseconds.</summary>
    public required long TimeoutMs { get; init; }

    /// <summary>Locks whose deadline runs.</summary>
    public required long Running { get; init; }

    /// <summary>Sessions that were evicted since it joined.</summary>
    public required long Evictions { get; init; }
}
