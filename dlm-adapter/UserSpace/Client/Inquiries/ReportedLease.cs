using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>
/// The node's lease as lockd has last reported it. What was left of it is counted from the moment of asking, so it ends here no
/// later than there; and by CLOCK_BOOTTIME, so it does not outlive a suspend.
/// </summary>
internal sealed class ReportedLease
{
    private long _endNs;

    public static long NowNs => Libc.BootTimeNanoseconds();

    public bool IsHeld => NowNs < Volatile.Read(ref _endNs);

    /// <summary>Answers may be taken in any order: each is true by itself.</summary>
    public void Set(long askedAtNs, uint leftMs) => Volatile.Write(ref _endNs, askedAtNs + (leftMs * 1_000_000L));
}
