using System.Runtime.InteropServices;

namespace Cluster.Linux;

// Clocks.
internal static unsafe partial class Libc
{
    public const int CLOCK_MONOTONIC = 1;
    public const int CLOCK_MONOTONIC_RAW = 4;
    public const int CLOCK_BOOTTIME = 7;

    // The vDSO answers in well under a microsecond and never blocks. Every lease check makes this call.
    [SuppressGCTransition]
    [LibraryImport(Library)]
    public static partial int clock_gettime(int clock, Timespec* reading);

    [StructLayout(LayoutKind.Sequential)]
    public struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;

        public readonly long TotalNanoseconds => (Seconds * 1_000_000_000) + Nanoseconds;
    }
}
