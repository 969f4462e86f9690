using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Runtime.Metrics;

/// <summary>
/// How fast the clock that leases go by runs, against the machine's oscillator. A time service that corrects a large error makes the clock run faster or slower meanwhile, by
/// up to a tenth (adjtimex(2)): more than the clock-rate bound may cover. That the oscillator itself is wrong can't be seen from inside the machine.
/// </summary>
internal sealed class ClockRate(Func<(long Steered, long Raw)> read)
{
    private const int MostReadings = 5;
    private const long LeastNanoseconds = 1_000_000_000;

    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private (long Steered, long Raw) _from = read();
    private double _rate = 1;
    private MonotonicTime _due = MonotonicTime.DistantPast;

    public ClockRate()
        : this(Read)
    {
    }

    /// <summary>Measures every few seconds, so that a rare reader gets the present rate. By one thread at a time.</summary>
    public void Tick(MonotonicTime now)
    {
        if (now >= _due)
        {
            _due = now + s_period;
            Measure();
        }
    }

    /// <summary>The ratio since the reading before; what was measured last when that was less than a second ago.</summary>
    public double Measure()
    {
        lock (_gate)
        {
            (long Steered, long Raw) now = read();
            if (now.Raw - _from.Raw >= LeastNanoseconds)
            {
                _rate = (now.Steered - _from.Steered) / (double)(now.Raw - _from.Raw);
                _from = now;
            }

            return _rate;
        }
    }

    /// <summary>Both clocks at one moment: the thread may be stopped between two readings, so the closest of a few counts.</summary>
    private static (long Steered, long Raw) Read()
    {
        (long Steered, long Raw) best = default;
        long closest = long.MaxValue;
        for (int reading = 0; reading < MostReadings; reading++)
        {
            long before = Nanoseconds(Libc.CLOCK_MONOTONIC_RAW);
            long steered = Nanoseconds(Libc.CLOCK_MONOTONIC); // It runs at the rate of the leases' clock.
            long apart = Nanoseconds(Libc.CLOCK_MONOTONIC_RAW) - before;
            if (apart < closest)
            {
                (closest, best) = (apart, (steered, before + (apart / 2)));
            }
        }

        return best;
    }

    private static unsafe long Nanoseconds(int clock)
    {
        Libc.Timespec reading;
        _ = Libc.clock_gettime(clock, &reading);
        return reading.TotalNanoseconds;
    }
}
