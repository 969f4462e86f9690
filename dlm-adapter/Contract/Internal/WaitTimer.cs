using Cluster.Consensus;
using Cluster.Threading;

namespace Cluster.Locks.Contract;

/// <summary>
/// Runs the <see cref="WaitDeadlines"/> of one lock space or session, in the process that waits. Its timer is armed only while
/// there is a wait, so it needs no disposal.
/// </summary>
internal sealed class WaitTimer(TimeProvider time, LockTableMutations mutations = default)
{
    private readonly Lock _gate = new();
    private readonly WaitDeadlines _deadlines = new(mutations);
    private readonly long _origin = time.GetTimestamp();
    private ITimer? _timer;
    private MonotonicTime? _armedFor;

    private MonotonicTime Now => default(MonotonicTime) + time.GetElapsedTime(_origin);

    /// <summary>
    /// Calls <paramref name="onTimeout"/> on another thread, unless the result is disposed first. Disposing waits for a call
    /// that has begun, so a timeout never cancels the lock's next operation.
    /// </summary>
    public IDisposable Start(TimeSpan timeout, bool isConversion, Action onTimeout)
    {
        Wait wait = new(this, isConversion, onTimeout);
        lock (_gate)
        {
            _deadlines.Add(wait, Now + timeout);
            Arm();
        }

        return wait;
    }

    private void OnTimer()
    {
        lock (_gate)
        {
            while (_deadlines.TakeOverdue(Now) is Wait overdue)
            {
                Lanes.Library.Queue(overdue); // one that blocks delays no other
            }

            _armedFor = MonotonicTime.DistantPast; // a timer may fire early
            Arm();
        }
    }

    private void Arm()
    {
        if (_armedFor == _deadlines.Next)
        {
            return;
        }

        if (_timer is null)
        {
            using AsyncFlowControl withoutCallersContext = ExecutionContext.SuppressFlow();
            _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        _armedFor = _deadlines.Next;
        double dueMs = _armedFor is { } next ? Math.Max(Math.Ceiling((next - Now).TotalMilliseconds), 0) : Timeout.Infinite;
        _timer.Change(TimeSpan.FromMilliseconds(dueMs), Timeout.InfiniteTimeSpan);
    }

    private sealed class Wait(WaitTimer timer, bool isConversion, Action onTimeout) : TimedWait, IThreadPoolWorkItem, IDisposable
    {
        private readonly Lock _calling = new();
        private Action? _onTimeout = onTimeout;

        public override bool IsConversion => isConversion;

        public void Execute()
        {
            lock (_calling)
            {
                _onTimeout?.Invoke();
            }
        }

        public void Dispose()
        {
            lock (_calling)
            {
                _onTimeout = null;
            }

            lock (timer._gate)
            {
                timer._deadlines.Remove(this);
                timer.Arm();
            }
        }
    }
}
