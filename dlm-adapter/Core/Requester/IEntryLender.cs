namespace Cluster.Locks.Mastering;

/// <summary>
/// The users' side, which has an object for each lock. While a lock is packed, that object is in the core's table and in no
/// table of the lender's. Both calls come in the middle of an input, so they must not give the core another.
/// </summary>
internal interface IEntryLender
{
    /// <summary>The object of a lock that is being packed; null unless it <see cref="LockEntry.Matches"/> the lock.</summary>
    LockEntry? Lend(LocalLock local);

    /// <summary>An entry is no longer packed. It may be one that was not lent.</summary>
    void TakeBack(LockEntry entry);
}
