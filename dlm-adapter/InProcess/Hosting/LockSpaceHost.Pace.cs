using Cluster.Consensus;

namespace Cluster.Locks.Hosting;

/// <content>A member with nothing due ticks less often, because each tick wakes two threads. Under the gate.</content>
internal sealed partial class LockSpaceHost
{
    private static readonly TimeSpan IdleTickInterval = TimeSpan.FromMilliseconds(100);

    // Not null while the next tick is further away than usual.
    private (PeriodicTimer Timer, MonotonicTime Until)? _slowed;

    private void PaceTicks(PeriodicTimer timer)
    {
        MonotonicTime now = _options.Clock();
        MonotonicTime due = TickDueAt(now);
        TimeSpan period = due > now + TickInterval ? due - now : TickInterval;
        _slowed = period > TickInterval ? (timer, due) : null;
        if (period != timer.Period)
        {
            timer.Period = period;
        }
    }

    private void HastenTick(MonotonicTime now)
    {
        if (_slowed is { } slowed && now + TickInterval < slowed.Until && TickDueAt(now) < slowed.Until)
        {
            slowed.Timer.Period = TickInterval;
            _slowed = null;
        }
    }

    // The observer, the summary and the lease are polled, and a request may be waiting for one of them.
    private MonotonicTime TickDueAt(MonotonicTime now)
    {
        MonotonicTime latest = now + IdleTickInterval;
        return Observer is not null || _duties.IsMaintained || Users.Counters.Waiting > 0 || _leaseGiven <= latest ? now
            : Core.NextTick is { } next && next < latest ? next
            : latest;
    }
}
