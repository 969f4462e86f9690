namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>Where a lock space stands in the kernel. The names are stored (<see cref="SpaceRecord"/>).</summary>
internal enum KernelUse
{
    /// <summary>The kernel does not have it.</summary>
    None,

    /// <summary>Its online event is unanswered, so it has no locks yet.</summary>
    Joining,

    /// <summary>Only in the record: the mount may have been answered, so it may have locks, and must not time out.</summary>
    Answering,

    Mounted,

    /// <summary>Its offline event is unanswered.</summary>
    Releasing,

    /// <summary>The kernel is freeing it. A write to its control file could wake a thread that has ended.</summary>
    Released,
}
