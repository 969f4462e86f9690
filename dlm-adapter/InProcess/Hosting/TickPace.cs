using Cluster.Consensus;

namespace Cluster.Locks.Hosting;

/// <summary>A member with nothing due ticks less often, because each tick wakes two threads. Under the gate.</summary>
/// <param name="timer">Its present period is the usual one.</param>
internal sealed class TickPace(PeriodicTimer timer)
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _usual = timer.Period;
    private MonotonicTime _slowedUntil = MonotonicTime.DistantPast;

    /// <summary>When the next tick is needed. A lease that is about to run out is polled for its renewal.</summary>
    public static MonotonicTime DueAt(MonotonicTime now, MonotonicTime lease, MonotonicTime? work) =>
        lease <= now + IdleInterval ? now : MonotonicTime.Min(work ?? MonotonicTime.DistantFuture, now + IdleInterval);

    /// <summary>Whether the next tick is further away than usual.</summary>
    public bool IsSlowed(MonotonicTime now) => now + _usual < _slowedUntil;

    /// <summary>After a tick.</summary>
    public void Plan(MonotonicTime now, MonotonicTime due)
    {
        _slowedUntil = due;
        TimeSpan period = IsSlowed(now) ? due - now : _usual;
        if (period != timer.Period)
        {
            timer.Period = period;
        }
    }

    /// <summary>After a step, while <see cref="IsSlowed"/>. Setting the period restarts the timer, so it is set once.</summary>
    public void Hasten(MonotonicTime due)
    {
        if (due < _slowedUntil)
        {
            timer.Period = _usual;
            _slowedUntil = MonotonicTime.DistantPast;
        }
    }
}
