namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults in interim generations, so that a test can show that its checker sees them.</summary>
[Flags]
internal enum InterimMutation
{
    None = 0,

    /// <summary>Rebuild a tree without the locks of unfenced members (S3).</summary>
    RebuildWithoutUnfenced = 1 << 0,

    /// <summary>Grant the names of a share of the directory for which no witness speaks (S3).</summary>
    GrantUnknownShares = 1 << 1,

    /// <summary>Grant a tree whose master has given no testimony (S3).</summary>
    GrantUnknownMasters = 1 << 2,

    /// <summary>Go on serving a departed member after testifying about it (S3).</summary>
    ServeAfterTestifying = 1 << 3,

    /// <summary>Count a testimony although a member that its witness went on serving has given none (S3).</summary>
    CountTestimonyAlone = 1 << 4,

    /// <summary>Count a testimony that is older than a member's departure (S3).</summary>
    CountEarlierTestimony = 1 << 5,

    /// <summary>Withhold a survivor's tree because its directory member is unfenced (L6).</summary>
    WithholdSurvivorsTrees = 1 << 6,

    /// <summary>Go on granting locks to its users after declaring what they hold (S8).</summary>
    GrantAfterDeclaring = 1 << 7,

    /// <summary>Keep what a member that has declared its locks only waited for (L6).</summary>
    KeepUndeclaredLocks = 1 << 8,

    /// <summary>Take a lock that the published summary does not name (S3).</summary>
    LockBeyondSummary = 1 << 9,

    /// <summary>Withhold trees that the summary of an unfenced member rules out (L6).</summary>
    IgnoreSummaries = 1 << 10,

    /// <summary>Drop an unsettled tree that the testimony under way has not listed yet (S3).</summary>
    DropBeforeTestifying = 1 << 11,

    /// <summary>Grant on a tree whose declared lock is purged and not yet put back (S3).</summary>
    ServeWhileReplacing = 1 << 12,
}
