using Cluster.Consensus;

namespace Cluster.Locks.Hosting;

/// <summary>How long requests and conversions took to be granted. Guarded by the host's gate.</summary>
internal sealed class LockWaits(int[] boundsMs)
{
    private readonly long[] _counts = new long[boundsMs.Length + 1];

    /// <summary>A count for each bound, and a last one for longer waits.</summary>
    public IReadOnlyList<long> Counts => _counts;

    public long TotalMs { get; private set; }

    /// <summary>
    /// When the host's present step began, in milliseconds since nobody cares when. Wraps around after 49 days, which
    /// differences survive.
    /// </summary>
    public uint Now { get; private set; }

    /// <summary>
    /// A step begins. Its time is good enough for all in it: to ask the clock for each lock would cost more than the lock.
    /// </summary>
    public void Begin(MonotonicTime now) => Now = (uint)(now.Nanoseconds / 1_000_000);

    /// <summary>One was granted that was made at a time.</summary>
    public void Granted(uint askedAt)
    {
        uint tookMs = Now - askedAt;
        int at = 0;
        while (at < _counts.Length - 1 && tookMs > boundsMs[at])
        {
            at++;
        }

        _counts[at]++;
        TotalMs += tookMs;
    }
}
