namespace Cluster.Locks.Hosting;

/// <summary>Deliberate faults in a <see cref="Succession"/>, so that a test can show that the search sees them.</summary>
[Flags]
internal enum SuccessionMutations
{
    None = 0,

    /// <summary>Record the new protector of a session before the daemon has registered its process (S3).</summary>
    ProtectBeforeRegistered = 1 << 0,

    /// <summary>Request a lock while the idle mark of the process is set (S3).</summary>
    LockWhileMarked = 1 << 1,

    /// <summary>Take a report on one session for the release of all sessions of its process (S3).</summary>
    ReportCoversAll = 1 << 2,

    /// <summary>Register a guard before the record names it, so that no successor would release it (L6).</summary>
    GuardBeforeRecord = 1 << 3,

    /// <summary>Release the guards of former members before the own one is registered (S3).</summary>
    FormerGuardReleasedEarly = 1 << 4,

    /// <summary>Join a lock space with former holders only when a client asks for it (L6).</summary>
    JoinOnlyForClients = 1 << 5,

    /// <summary>Never repeat a release that has failed (L6).</summary>
    ReleaseOnlyOnce = 1 << 6,

    /// <summary>Take it for granted that a client reads the answer to its replay (S3).</summary>
    ReplayAnswerTrusted = 1 << 7,
}
