namespace Cluster.Locks.Hosting;

/// <summary>Deliberate bugs in <see cref="UserLocks"/>, which its simulation must catch.</summary>
[Flags]
internal enum UserLockMutations
{
    None = 0,

    /// <summary>Grant a resource that has an unrecorded holder (S8).</summary>
    UnrecordedHolderIgnored = 1 << 0,

    /// <summary>Reuse the tokens of locks that were released before they were recorded (S6).</summary>
    UnrecordedTokensReused = 1 << 1,

    /// <summary>Leave the conversion of an orphan in its queue.</summary>
    OrphanKeepsConverting = 1 << 2,

    /// <summary>Release a lock, or pass it on, while it is the core's entry.</summary>
    EntryNotRecalled = 1 << 3,

    /// <summary>Refuse a try for a lock that was released, or that only a cache keeps.</summary>
    FirstRefusalReported = 1 << 12,
}
