using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>
/// A lease that renews itself until a test lets it lapse, and the node's clock. A deadline that was given out can't be taken
/// back, so a lapse moves the clock past it.
/// </summary>
/// <param name="skipped">A test's time, which is added to the real one: the lock manager needs a clock that runs.</param>
internal sealed class InMemoryLease(TimeProvider? skipped = null) : ILease
{
    private const long TermNs = 120_000_000_000;

    private readonly Lock _gate = new();
    private readonly long _origin = skipped?.GetTimestamp() ?? 0;
    private long _aheadNs;
    private long _deadlineNs = BootTime.Now.Nanoseconds + TermNs;
    private bool _hasLapsed;

    public MonotonicTime Deadline => new(Volatile.Read(ref _deadlineNs));

    public bool IsHeld => ReadClock().Nanoseconds + (TermNs / 2) < Deadline.Nanoseconds || TryExtend();

    public MonotonicTime ReadClock() =>
        new MonotonicTime(BootTime.Now.Nanoseconds + Volatile.Read(ref _aheadNs))
        + (skipped?.GetElapsedTime(_origin) ?? TimeSpan.Zero);

    public void Advance(TimeSpan span) => Interlocked.Add(ref _aheadNs, span.Ticks * TimeSpan.NanosecondsPerTick);

    public void Lapse()
    {
        lock (_gate)
        {
            _hasLapsed = true;
            Interlocked.Add(ref _aheadNs, Math.Max(0, _deadlineNs - ReadClock().Nanoseconds));
        }
    }

    public void Renew()
    {
        lock (_gate)
        {
            _hasLapsed = false;
            TryExtend();
        }
    }

    private bool TryExtend()
    {
        lock (_gate)
        {
            if (!_hasLapsed)
            {
                Volatile.Write(ref _deadlineNs, ReadClock().Nanoseconds + TermNs);
            }

            return !_hasLapsed;
        }
    }
}
