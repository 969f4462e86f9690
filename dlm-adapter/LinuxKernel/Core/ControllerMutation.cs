namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>A deliberate fault that the simulation's checkers must catch.</summary>
internal enum ControllerMutation
{
    None,

    /// <summary>Recovers without a departed member as soon as the group stops.</summary>
    StartBeforeFencing,

    /// <summary>Keeps a failed node's comms entry, so that the kernel takes the node for one that unmounted.</summary>
    CommsLeftInPlace,

    /// <summary>A restarted controller leaves its groups, as if its predecessor's exit had ended the kernel's locks.</summary>
    ProcessExitAsEvidence,

    /// <summary>Starts without waiting for the other kernels to stop.</summary>
    StartBeforeBarrier,

    /// <summary>Compares members by node, and so misses one that has left and come back.</summary>
    RejoinUnnoticed,

    /// <summary>Lets a mount wait for ever.</summary>
    NoMountDeadline,

    /// <summary>Leaves as after an unmount when the kernel has released a lock space without an event.</summary>
    UnseenReleaseAsClean,

    /// <summary>Starts a kernel that can't be told of a withdraw.</summary>
    WithdrawDropped,

    /// <summary>Closes the connection to a withdrawn node although other lock spaces use it.</summary>
    SharedCommsRemoved,

    /// <summary>Takes every release without an event for a withdraw, also that of a lock space without GFS2.</summary>
    UnseenReleaseAsWithdraw,
}
