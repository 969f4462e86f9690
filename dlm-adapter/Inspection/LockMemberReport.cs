namespace Cluster.Locks.Inspection;

/// <summary>How one member of a lock space stands.</summary>
public sealed record LockMemberReport
{
    /// <summary>Which lock manager it is: <c>in-process</c>, <c>lockd</c> or <c>kernel</c>.</summary>
    public required string Manager { get; init; }

    /// <summary>Where it stands: <c>stopped</c>, <c>recovering</c>, <c>granting</c> or <c>ended</c>.</summary>
    public required string State { get; init; }

    /// <summary>What must happen before it grants everything; absent when it does.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>What keeps it on a node that is being drained, such as processes that hold locks; absent when its node is not drained.</summary>
    public string? StaysFor { get; init; }

    /// <summary>Whether its node holds the lease. Without it nothing is granted.</summary>
    public required bool LeaseHeld { get; init; }

    /// <summary>The generation that it knows.</summary>
    public required ulong Generation { get; init; }

    /// <summary>Locks that its own users hold.</summary>
    public required long Held { get; init; }

    /// <summary>Requests and conversions of its own users that wait.</summary>
    public required long Waiting { get; init; }

    /// <summary>Resources that it masters.</summary>
    public required long Mastered { get; init; }

    /// <summary>The locks on those resources, of all members.</summary>
    public required long MasteredLocks { get; init; }

    /// <summary>The resources that it masters and that have waiting requests.</summary>
    public required long Contended { get; init; }

    /// <summary>Resources of which it knows the master for all others.</summary>
    public required long DirectoryEntries { get; init; }

    /// <summary>Trees of resources that moved from it to a member that uses them more, since it joined.</summary>
    public long TreesGiven { get; init; }

    /// <summary>Trees of resources that moved to it.</summary>
    public long TreesTaken { get; init; }

    /// <summary>Resource trees that are moving from it to another master. Requests for them wait until the move ends.</summary>
    public long TreesMoving { get; init; }

    /// <summary>Requests and conversions of its own users that were granted since it joined.</summary>
    public required long Granted { get; init; }

    /// <summary>Recoveries that it completed since it joined.</summary>
    public required long Recoveries { get; init; }

    /// <summary>Requests, of any member, that it refused as master to break a deadlock.</summary>
    public long Deadlocks { get; init; }

    /// <summary>The deadlines on blocking notices; absent if it sets none.</summary>
    public NoticeDeadlineReport? NoticeDeadlines { get; init; }

    /// <summary>How long granted requests waited; absent from releases that do not report it.</summary>
    public LockWaitTimes? Waits { get; init; }

    /// <summary>What its counts leave out, and why; absent if they are complete.</summary>
    public string? Omitted { get; init; }
}
