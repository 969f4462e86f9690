namespace Cluster.Locks.Hosting;

/// <summary>Deliberate faults in the <see cref="GrantRecord"/>, so that a test can show that its checker sees them.</summary>
[Flags]
internal enum DoubtMutations
{
    None = 0,

    /// <summary>Release a process from the former member before its locks are protected by the next (S3).</summary>
    FormerReleasedEarly = 1 << 0,

    /// <summary>Release no process from the former member, so that a paused one stops the lock space (L6).</summary>
    FormerNeverReleased = 1 << 1,

    /// <summary>Restore a lock without the conversion that was in flight, which may have let another holder in (S8).</summary>
    ConversionNotRestored = 1 << 2,

    /// <summary>Keep a released lock in the record, so that it blocks its resource after a restart (L6).</summary>
    ReleaseNotErased = 1 << 3,

    /// <summary>Trust a record that had no room for a grant (S8).</summary>
    FullRecordTrusted = 1 << 4,

    /// <summary>Release a process on its report from a member that protects sessions of which it does not know (S3).</summary>
    LastReportTrusted = 1 << 5,
}
