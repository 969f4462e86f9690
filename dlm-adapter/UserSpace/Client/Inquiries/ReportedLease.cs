using System.Runtime.InteropServices;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// The node's lease as lockd has last reported it. What was left of it is counted from the moment of asking, so it ends here no
/// later than there; and by CLOCK_BOOTTIME, so it does not outlive a suspend.
/// </summary>
internal sealed partial class ReportedLease
{
    private const int ClockBootTime = 7;

    private long _endNs;

    public static long NowNs => ClockGetTime(ClockBootTime, out Timespec reading) == 0
        ? (reading.Seconds * 1_000_000_000) + reading.Nanoseconds
        : throw new PlatformNotSupportedException("clock_gettime(CLOCK_BOOTTIME) failed; leases need Linux 2.6.39 or newer");

    public bool IsHeld => NowNs < Volatile.Read(ref _endNs);

    /// <summary>Answers may be taken in any order: each is true by itself.</summary>
    public void Set(long askedAtNs, uint leftMs) => Volatile.Write(ref _endNs, askedAtNs + (leftMs * 1_000_000L));

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [SuppressGCTransition]
    private static partial int ClockGetTime(int clock, out Timespec reading);

    [StructLayout(LayoutKind.Sequential)]
    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
