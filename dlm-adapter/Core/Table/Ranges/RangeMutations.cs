namespace Cluster.Locks;

/// <summary>Deliberate faults in range locks, for tests only: each shows that a checker detects it.</summary>
[Flags]
public enum RangeMutations
{
    /// <summary>Correct.</summary>
    None = 0,

    /// <summary>Treat the last position of a request as outside it (S8).</summary>
    LastPositionIgnored = 1 << 0,

    /// <summary>Grow upwards over other holders (S8).</summary>
    GrowsOverHolders = 1 << 1,

    /// <summary>Grow over ranges that other requests wait for.</summary>
    GrowsOverWaiters = 1 << 2,

    /// <summary>After a master's failure, rebuild only the first position of each range (S8).</summary>
    RecoveryShrinks = 1 << 3,

    /// <summary>Migrate only the first position of each range (S8).</summary>
    MigrationShrinks = 1 << 4,

    /// <summary>Grant nothing when a waiter leaves its queue.</summary>
    CancelGrantsNothing = 1 << 5,

    /// <summary>Grant a request before earlier ones that it conflicts with.</summary>
    WaitersOvertaken = 1 << 6,

    /// <summary>Send a blocking notice to the first holder in the way only.</summary>
    OneHolderNotified = 1 << 7,

    /// <summary>Hide from the deadlock search what earlier requests wait for.</summary>
    QueueHiddenFromSearch = 1 << 8,
}
