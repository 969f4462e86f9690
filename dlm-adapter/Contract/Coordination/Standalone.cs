namespace Cluster.Locks.Contract.Coordination;

/// <summary>Options for the locks behind elections and semaphores.</summary>
internal static class Standalone
{
    /// <summary>
    /// With an owner of its own. Under the lock space's default owner, the deadlock search would take a wait for any one permit
    /// for a wait for all of them, and two candidates in one process for one that waits for itself.
    /// </summary>
    public static LockRequestOptions Options(LockFlags flags = LockFlags.None) =>
        new() { Flags = flags, Owner = Guid.NewGuid().ToString("N"), NoNoticeTimeout = true };
}
