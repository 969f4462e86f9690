namespace Cluster.Client;

/// <summary>A process of this machine for which a group member holds something.</summary>
/// <param name="Id">Its process id, in the caller's PID namespace.</param>
/// <param name="StartTicks">Its start time in clock ticks since boot: field 22 of <c>/proc/PID/stat</c>.</param>
public readonly record struct HolderProcess(int Id, ulong StartTicks)
{
    /// <summary>
    /// For a process that grants leases which outlast it: if it ends without a release, it counts as a holder for so much longer.
    /// <see cref="HolderPolicy"/> does not apply to it. Zero by default.
    /// </summary>
    public TimeSpan Linger { get; init; }
}
