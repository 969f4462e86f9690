namespace Cluster.Locks.Inspection;

/// <summary>The process that holds or waits for a lock, on the node of the lock's member.</summary>
public sealed record LockProcess
{
    /// <summary>The process id. For an orphan, that of the process that left it.</summary>
    public required int Id { get; init; }

    /// <summary>The name of its program; absent if unknown.</summary>
    public string? Command { get; init; }

    /// <summary>The number of its session with lockd; absent for the in-process manager and for orphans.</summary>
    public ulong? Session { get; init; }

    /// <summary>True if the session has ended and the process has not released the lock yet; absent otherwise.</summary>
    public bool? SessionEnded { get; init; }

    /// <summary>True if lockd restored the lock after a restart and the process has not come back; absent otherwise.</summary>
    public bool? InDoubt { get; init; }

    /// <summary>True if the session was ended because it missed the deadline of a blocking notice; absent otherwise.</summary>
    public bool? Evicted { get; init; }

    /// <summary>Milliseconds until the deadline of a blocking notice for this lock; absent if none runs.</summary>
    public long? NoticeLeftMs { get; init; }

    /// <summary>True if the lock is an orphan; absent otherwise.</summary>
    public bool? Gone { get; init; }
}
