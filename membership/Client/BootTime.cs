using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Client;

/// <summary>
/// The clock by which leases are measured: CLOCK_BOOTTIME of clock_gettime(2). Unlike <see cref="System.Diagnostics.Stopwatch"/>
/// it goes on while the machine is suspended, so a lease can't outlive a suspend. All processes of a machine read the same value.
/// </summary>
public static unsafe class BootTime
{
    /// <summary>The present reading. Costs some tens of nanoseconds.</summary>
    /// <exception cref="PlatformNotSupportedException">The system has no such clock.</exception>
    public static MonotonicTime Now
    {
        get
        {
            Libc.Timespec reading;
            if (Libc.clock_gettime(Libc.CLOCK_BOOTTIME, &reading) != 0)
            {
                ThrowNoClock();
            }

            return new MonotonicTime(reading.TotalNanoseconds);
        }
    }

    private static void ThrowNoClock() =>
        throw new PlatformNotSupportedException("clock_gettime(CLOCK_BOOTTIME) failed; leases need Linux 2.6.39 or newer");
}
