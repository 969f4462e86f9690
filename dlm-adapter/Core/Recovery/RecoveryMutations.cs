namespace Cluster.Locks.Mastering;

/// <summary>Deliberate faults in sliced work and in recoveries, so that a test can show that its checker sees them.</summary>
[Flags]
internal enum RecoveryMutations
{
    None = 0,

    /// <summary>Finish each walk in the input that begins it.</summary>
    Unsliced = 1 << 0,

    /// <summary>Purge departed members before it is known which of their locks were replayed (S3).</summary>
    PurgeAtStart = 1 << 1,

    /// <summary>Issue the new generation's tokens on a tree that may yet get another master (S6).</summary>
    NewTokensAtStart = 1 << 2,

    /// <summary>Grant on a tree whose claims are still arriving (S8).</summary>
    ServeAdopted = 1 << 3,

    /// <summary>Let a holder take a grant for proof that its master has completed the recovery (S8).</summary>
    HideEarlyGrants = 1 << 4,

    /// <summary>Tell nothing to a directory member that has lost its entries (S8).</summary>
    TrustAnyDirectory = 1 << 5,

    /// <summary>Keep the directory entries of masters that have departed or started afresh.</summary>
    KeepStaleEntries = 1 << 6,

    /// <summary>Stay in the directory as the master of a name whose lookup was answered too late.</summary>
    DropLateAnswers = 1 << 7,

    /// <summary>Call a name unused although a lock in it has yet to be claimed (S8).</summary>
    HideClaims = 1 << 8,

    /// <summary>Call a name unused that was reported in this recovery, and given back since (S6).</summary>
    VouchAfterRecovery = 1 << 9,

    /// <summary>Take a name for new although a lock in it was replayed (S3).</summary>
    CanvassUnsettled = 1 << 10,
}
