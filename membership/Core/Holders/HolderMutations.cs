namespace Cluster.Membership;

/// <summary>Deliberate faults in the list of holders, so that a test can show that the search sees them.</summary>
[Flags]
public enum HolderMutations
{
    /// <summary>The product as it is.</summary>
    None = 0,

    /// <summary>Keep a holder only in memory, so that a restart of the daemon forgets it (S3).</summary>
    HolderNotStored = 1 << 0,

    /// <summary>Release every holder that a process is of a member, whatever its origin (S3).</summary>
    ReleaseAnyOrigin = 1 << 1,

    /// <summary>Drop a guard when its process has ended (S3).</summary>
    GuardEndsWithProcess = 1 << 2,
}
