namespace Cluster.Locks.Hosting;

/// <summary>
/// A lockd's registration as the holder of its member's orphans. It outlasts the process, so the daemon gives nothing of that
/// member away before a later lockd has released it, or the node stops or is fenced.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Process">That lockd's process id.</param>
/// <param name="StartTicks">Its start time.</param>
internal sealed record OrphanGuard(ulong Member, int Process, ulong StartTicks);
