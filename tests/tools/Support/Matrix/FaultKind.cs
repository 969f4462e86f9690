namespace Cluster.Tests.Support.Matrix;

/// <summary>The one fault of a cell.</summary>
public enum FaultKind
{
    /// <summary>The work runs undisturbed.</summary>
    None,

    /// <summary>One machine loses power. Its BMC still answers.</summary>
    PowerLoss,

    /// <summary>All machines lose power. If it is permanent, the target never boots again.</summary>
    Blackout,

    /// <summary>A machine hangs for longer than the tolerance. If it is permanent, the machine never boots again.</summary>
    Hang,

    /// <summary>A machine pauses for less than the tolerance.</summary>
    Pause,

    /// <summary>A machine reaches no other. All BMCs stay in reach of all machines.</summary>
    Cut,

    /// <summary>A machine receives nothing, but is still heard.</summary>
    OneWayCut,

    /// <summary>A machine's lock traffic is dropped.</summary>
    BlockedLockPort,

    /// <summary>A machine's BMC does not answer.</summary>
    DeadBmc,

    /// <summary>The disk of a machine's log finishes no sync.</summary>
    HungDisk,

    /// <summary><c>clusterd</c> is killed. If it is permanent, it never starts again.</summary>
    DaemonDeath,

    /// <summary><c>clusterd</c> hangs. If it is permanent, that process never continues.</summary>
    DaemonHang,

    /// <summary>Likewise, <c>lockd</c> is killed.</summary>
    LockdDeath,

    /// <summary>Likewise, <c>lockd</c> hangs.</summary>
    LockdHang,

    /// <summary>Likewise, the service supervisor is killed.</summary>
    SupervisorDeath,

    /// <summary>Likewise, the service supervisor hangs.</summary>
    SupervisorHang,

    /// <summary>A client that holds a lock is paused.</summary>
    ClientPause,

    /// <summary>The lock traffic from one other machine is held back for up to a minute, and then all of it arrives.</summary>
    SlowLockLink,
}
