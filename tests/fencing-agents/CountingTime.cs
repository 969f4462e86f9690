using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Fencing.Tests;

/// <summary>Fake time that counts its timers, so that a test advances it only once the code under test waits.</summary>
internal sealed class CountingTime : FakeTimeProvider
{
    private readonly ConcurrentDictionary<ITimer, bool> _timers = new();
    private long _newestTicks;

    /// <summary>Timers that are not disposed. Delays and timeouts dispose theirs when they end.</summary>
    public int Waiting => _timers.Count;

    /// <summary>For how long the newest timer was set.</summary>
    public TimeSpan NewestWait => new(Volatile.Read(ref _newestTicks));

    /// <summary>By how much new timers fire too early. They wait a millisecond at least.</summary>
    public TimeSpan? FiresEarlyBy { get; set; }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        long asked = dueTime.Ticks;
        if (FiresEarlyBy is { } early)
        {
            dueTime = dueTime > early ? dueTime - early : TimeSpan.FromMilliseconds(1);
        }

        ITimer timer = base.CreateTimer(callback, state, dueTime, period);
        Volatile.Write(ref _newestTicks, asked);
        _timers[timer] = true;
        return new CountedTimer(timer, this);
    }

    private sealed class CountedTimer(ITimer timer, CountingTime time) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => timer.Change(dueTime, period);

        public void Dispose()
        {
            time._timers.TryRemove(timer, out _);
            timer.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
