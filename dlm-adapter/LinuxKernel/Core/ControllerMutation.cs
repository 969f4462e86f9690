namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>A deliberate fault that the simulation's checkers must catch.</summary>
[Flags]
internal enum ControllerMutation
{
    None = 0,

    /// <summary>Recovers without a departed member as soon as the group stops.</summary>
    StartBeforeFencing = 1 << 0,

    /// <summary>Keeps a failed node's comms entry, so that the kernel takes the node for one that unmounted.</summary>
    CommsLeftInPlace = 1 << 1,

    /// <summary>A restarted controller leaves its groups, as if its predecessor's exit had ended the kernel's locks.</summary>
    ProcessExitAsEvidence = 1 << 2,

    /// <summary>Starts without waiting for the other kernels to stop.</summary>
    StartBeforeBarrier = 1 << 3,

    /// <summary>Compares members by node, and so misses one that has left and come back.</summary>
    RejoinUnnoticed = 1 << 4,

    /// <summary>Lets a mount wait for ever.</summary>
    NoMountDeadline = 1 << 5,

    /// <summary>Leaves as after an unmount when the kernel has released a lock space without an event.</summary>
    UnseenReleaseAsClean = 1 << 6,

    /// <summary>Starts a kernel that can't be told of a withdraw.</summary>
    WithdrawDropped = 1 << 7,

    /// <summary>Closes the connection to a withdrawn node although other lock spaces use it.</summary>
    SharedCommsRemoved = 1 << 8,

    /// <summary>Takes every release without an event for a withdraw, also that of a lock space without GFS2.</summary>
    UnseenReleaseAsWithdraw = 1 << 9,

    /// <summary>Answers an unmount as soon as the member has left, while other kernels may still send to this one.</summary>
    ReleaseBeforePeersStop = 1 << 10,
}
