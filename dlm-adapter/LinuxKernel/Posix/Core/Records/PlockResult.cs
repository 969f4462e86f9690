namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>An answer's result. A negative one is an errno, which fcntl(2) returns.</summary>
internal enum PlockResult
{
    Success = 0,

    /// <summary>F_GETLK has found a lock in the way.</summary>
    Conflict = 1,

    /// <summary>ENOENT, to a cancel: the lock request gets an answer of its own.</summary>
    NotFound = -2,

    /// <summary>EINTR.</summary>
    Interrupted = -4,

    /// <summary>EAGAIN.</summary>
    Again = -11,

    /// <summary>EINVAL.</summary>
    Invalid = -22,

    /// <summary>EDEADLK.</summary>
    Deadlock = -35,

    /// <summary>ENOLCK: the lock space is not served.</summary>
    NoLocks = -37,
}
