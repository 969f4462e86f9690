using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Whether the disk syncs, judged by the log's tickets and, while the log is idle, by the shell's tests.</summary>
internal sealed class DiskWatch(StallTimes times)
{
    private readonly StallTimer _timer = new();
    private readonly StallTimer _test = new();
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
        _test.Stop();
        if (ticket < _written)
        {
            _timer.Start(now);
        }
    }

    public void Tested(bool isDone, MonotonicTime now)
    {
        if (isDone)
        {
            _test.Stop();
        }
        else
        {
            _test.Start(now);
        }
    }

    public void Forgive(MonotonicTime now)
    {
        _timer.Forgive(now);
        _test.Forgive(now);
    }

    public bool IsHung(MonotonicTime now) => _timer.Check(times.Limit, now) || _test.Check(times.Limit, now);

    /// <summary>Too slow to count on in an election, which takes three syncs in a row. An idle disk goes by its last.</summary>
    public bool IsSlow(MonotonicTime now) => _wasSlow || IsLate(now);

    /// <summary>The sync that is under way is that slow.</summary>
    public bool IsLate(MonotonicTime now) => _timer.HasRunFor(times.Election, now) || _test.HasRunFor(times.Election, now);
}
