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
}
