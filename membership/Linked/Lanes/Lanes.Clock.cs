using System.Diagnostics;

namespace Cluster.Threading;

/// <content>Timers on one thread, which sleeps while none is due.</content>
internal static partial class Lanes
{
    /// <summary>Real time, with timers whose callbacks run on the clock's thread. They may only queue work.</summary>
    public static TimeProvider Clock { get; } = new LaneTime(lane: null);

    private sealed class LaneTime(Lane? lane) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Action call = () => callback(state);
            Alarm alarm = new(lane is null ? call : () => lane.Queue(call));
            alarm.Change(dueTime, period);
            return alarm;
        }
    }

    private sealed class Alarm(Action ring) : ITimer
    {
        private static readonly SortedSet<Alarm> s_set =
            new(Comparer<Alarm>.Create(static (a, b) => (a._dueMs, a._number).CompareTo((b._dueMs, b._number))));

        private static readonly long s_origin = Stopwatch.GetTimestamp();
        private static long s_lastNumber;
        private static long s_wakesAtMs;
        private static bool s_hasThread;

        private readonly long _number = Interlocked.Increment(ref s_lastNumber);
        private readonly Action _ring = ring;
        private long _dueMs;
        private long _periodMs;
        private bool _isDisposed;

        private static double NowMs => Stopwatch.GetElapsedTime(s_origin).TotalMilliseconds;

        public bool Change(TimeSpan dueTime, TimeSpan period) => Set(dueTime, period);

        public bool Set(TimeSpan dueTime, TimeSpan period)
        {
            lock (s_set)
            {
                s_set.Remove(this);
                if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                {
                    return !_isDisposed;
                }

                _dueMs = (long)Math.Ceiling(NowMs + dueTime.TotalMilliseconds);
                _periodMs = (long)Math.Ceiling(period.TotalMilliseconds);
                s_set.Add(this);
                s_hasThread = s_hasThread || TryStartThread("cluster clock", Run);
                if (_dueMs < s_wakesAtMs)
                {
                    Monitor.Pulse(s_set);
                }

                return true;
            }
        }

        public void Dispose()
        {
            lock (s_set)
            {
                _isDisposed = true;
                s_set.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private static void Run()
        {
            while (true)
            {
                TakeNext()._ring();
            }
        }

        private static Alarm TakeNext()
        {
            lock (s_set)
            {
                while (true)
                {
                    long now = (long)NowMs;
                    Alarm? next = s_set.Min;
                    if (next is not null && next._dueMs <= now)
                    {
                        s_wakesAtMs = 0;
                        s_set.Remove(next);
                        if (next._periodMs > 0)
                        {
                            next._dueMs = now + next._periodMs;
                            s_set.Add(next);
                        }

                        return next;
                    }

                    s_wakesAtMs = next?._dueMs ?? long.MaxValue;
                    Monitor.Wait(s_set, (int)Math.Min(s_wakesAtMs - now, int.MaxValue));
                }
            }
        }
    }
}
