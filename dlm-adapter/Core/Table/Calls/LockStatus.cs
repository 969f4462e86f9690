namespace Cluster.Locks;

/// <summary>How a request or a conversion ended.</summary>
public enum LockStatus : byte
{
    /// <summary>Granted in the mode asked for, or in the alternate one (<see cref="LockCompletion.AltMode"/>).</summary>
    Granted = 0,

    /// <summary>
    /// Not grantable at once, and <see cref="LockFlags.NoQueue"/> was set; or there are orphans, but not in the mode asked for. A
    /// new lock is gone; a conversion keeps its old mode.
    /// </summary>
    Again = 1,

    /// <summary>Canceled before it was granted. A new lock is gone; a conversion keeps its old mode.</summary>
    Canceled = 2,

    /// <summary>
    /// Waiting would have been a conversion deadlock, or had become part of a deadlock. A new lock is gone; a conversion keeps its
    /// old mode.
    /// </summary>
    Deadlock = 3,

    /// <summary>
    /// The stay in the lock space is over: the lock is gone, whatever it was. A master sends this only for a
    /// replayed lock that another holder has.
    /// </summary>
    Lost = 4,

    /// <summary>
    /// Not granted by its deadline (<see cref="LockFlags.Timeout"/>). A new lock is gone; a conversion keeps its old mode.
    /// </summary>
    TimedOut = 5,

    /// <summary>There is no orphan to adopt (<see cref="LockFlags.Orphan"/>).</summary>
    NotFound = 6,

    /// <summary>A member of the lock space lacks what the request needs, so it was sent to none. The lock is gone.</summary>
    Unsupported = 7,
}
