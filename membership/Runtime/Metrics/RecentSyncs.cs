namespace Cluster.Runtime.Metrics;

/// <summary>How long the latest syncs of the log took. Safe for use from any thread.</summary>
internal sealed class RecentSyncs(TimeProvider time)
{
    private const int Kept = 5;

    // An idle log is not written, and a disk that was slow long ago may be fast again.
    private static readonly TimeSpan s_maxAge = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly (long At, TimeSpan Took)[] _syncs = new (long, TimeSpan)[Kept];
    private int _next;

    /// <summary>The median of the last five, in which a missing or old one counts as zero: two slow syncs are chance.</summary>
    public TimeSpan Median
    {
        get
        {
            lock (_gate)
            {
                return _syncs.Select(sync => time.GetElapsedTime(sync.At) > s_maxAge ? TimeSpan.Zero : sync.Took)
                    .Order().ElementAt(Kept / 2);
            }
        }
    }

    public void Add(TimeSpan took)
    {
        lock (_gate)
        {
            _syncs[_next] = (time.GetTimestamp(), took);
            _next = (_next + 1) % Kept;
        }
    }
}
