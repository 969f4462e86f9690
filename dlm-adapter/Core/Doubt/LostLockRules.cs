namespace Cluster.Locks.Hosting;

/// <summary>
/// When a process's request ends a lock that the same process has lost with its connection. A client without any
/// <see cref="SessionTraits"/> can't report that it has stopped using a lock, so it would wait for itself until it exits. That
/// it connects again and requests the resource counts as its report, for that resource only.
/// </summary>
internal static class LostLockRules
{
    /// <summary>Whether a request on the resource of a lost lock ends that lock.</summary>
    /// <param name="mode">The mode requested.</param>
    /// <param name="range">The range requested; null: the whole resource.</param>
    /// <param name="lost">What the lost lock holds.</param>
    /// <param name="hasSubLocks">Its sub-locks would end with it, so it ends only if it is in the way.</param>
    public static bool Supersedes(LockMode mode, RangeTerms? range, LockGrant lost, bool hasSubLocks) =>
        (range?.Range ?? LockRange.Whole).Overlaps(lost.Range?.Range ?? LockRange.Whole)
        && (!LockCompatibility.AreCompatible(mode, lost.Mode) || (!hasSubLocks && LockCompatibility.Covers(mode, lost.Mode)));
}
