using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Clocks.
internal static unsafe partial class Libc
{
    public const int CLOCK_MONOTONIC = 1;
    public const int CLOCK_MONOTONIC_RAW = 4;
    public const int CLOCK_BOOTTIME = 7;

    /// <summary>The clock of leases, which runs on while the machine is suspended.</summary>
    public static long BootTimeNanoseconds()
    {
        Timespec reading;
        if (clock_gettime(CLOCK_BOOTTIME, &reading) != 0)
        {
            ThrowNoClock();
        }

        return reading.TotalNanoseconds;
    }

    // The vDSO answers in well under a microsecond and never blocks. Every lease check makes this call.
    [SuppressGCTransition]
    [LibraryImport(Library)]
    public static partial int clock_gettime(int clock, Timespec* reading);

    private static void ThrowNoClock() =>
        throw new PlatformNotSupportedException("clock_gettime(CLOCK_BOOTTIME) failed; leases need Linux 2.6.39 or newer");

    [StructLayout(LayoutKind.Sequential)]
    public struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;

        public readonly long TotalNanoseconds => (Seconds * 1_000_000_000) + Nanoseconds;
    }
}
