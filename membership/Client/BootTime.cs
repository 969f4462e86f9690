using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Client;

/// <summary>
/// The clock by which leases are measured: CLOCK_BOOTTIME of clock_gettime(2). Unlike <see cref="System.Diagnostics.Stopwatch"/>
/// it goes on while the machine is suspended, so a lease can't outlive a suspend. All processes of a machine read the same value.
/// </summary>
public static class BootTime
{
    /// <summary>The present reading. Costs some tens of nanoseconds.</summary>
    /// <exception cref="PlatformNotSupportedException">The system has no such clock.</exception>
    public static MonotonicTime Now => new(Libc.BootTimeNanoseconds());
}
