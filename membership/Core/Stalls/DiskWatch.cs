using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Whether this node's log writes are synced, judged by the tickets that are handed out and reported back.</summary>
internal sealed class DiskWatch(StallTimes times)
{
    private readonly StallTimer _timer = new();
    private ulong _written;
    private bool _wasSlow;

    public void Written(ulong ticket, MonotonicTime now)
    {
        _written = ticket;
        _timer.Start(now);
    }

    public void Persisted(ulong ticket, MonotonicTime now)
    {
        _wasSlow = _timer.HasRunFor(times.Election / 4, now);
        _timer.Stop();
        if (ticket < _written)
        {
            _timer.Start(now);
        }
    }

    public void Forgive(MonotonicTime now) => _timer.Forgive(now);

    public bool IsHung(MonotonicTime now) => _timer.Check(times.Limit, now);

    /// <summary>Too slow to count on in an election, which takes three syncs in a row. An idle disk goes by its last.</summary>
    public bool IsSlow(MonotonicTime now) => _wasSlow || _timer.HasRunFor(times.Election, now);
}
