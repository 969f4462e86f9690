namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>A lock in the kernel's table.</summary>
/// <param name="RemoteNode">The node of its user; 0 for this node.</param>
/// <param name="Number">Its id on the node of its user.</param>
/// <param name="Process">The process that last requested or converted it; for a file system often a kernel thread.</param>
/// <param name="Holds">Null until its first grant.</param>
/// <param name="Wants">Null unless it waits.</param>
internal readonly record struct KernelLock(int RemoteNode, uint Number, int Process, LockMode? Holds, LockMode? Wants)
{
    public bool IsLocal => RemoteNode == 0;
}
