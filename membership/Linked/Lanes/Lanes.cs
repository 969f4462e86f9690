using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Cluster.Threading;

/// <summary>
/// Where a library's work runs, so that it does not depend on the thread pool of the application that has linked it.
/// </summary>
/// <remarks>
/// A <see cref="Lane"/> has a queue of its own, which the pool serves. Once work has waited there for a tenth of a second,
/// spare threads serve it until the pool has caught up. So a healthy process pays for no further thread but the clock's.
/// The framework's timers, and an await with <c>ConfigureAwait(false)</c>, may go to the pool at any time. Code that must run
/// while the pool is blocked uses <see cref="Lane.Time"/>, and awaits with <c>On</c> or <c>PostedTo</c>.
/// </remarks>
internal static partial class Lanes
{
    [ThreadStatic]
    private static Lane? t_spareOf;

    /// <summary>For work that runs no code of the application.</summary>
    public static Lane Library { get; } = new("cluster work");

    /// <summary>For callbacks, and for steps after which a caller continues. Either may block for any time.</summary>
    public static Lane Callers { get; } = new("cluster caller");

    /// <summary>A queue of work, and the scheduler of the continuations that <c>On</c> adds to it.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "It lasts as long as the process.")]
    internal sealed class Lane : TaskScheduler, IThreadPoolWorkItem
    {
        private const int MaxSpares = 32;

        private static readonly TimeSpan s_maxDelay = TimeSpan.FromMilliseconds(100);
        private static readonly TimeSpan s_spareIdleTime = TimeSpan.FromSeconds(1);

        private readonly ConcurrentQueue<object> _work = new();
        private readonly SemaphoreSlim _wakeSpare = new(0);
        private readonly string _threadName;
        private readonly Alarm _check;
        private long _queued;
        private long _taken;
        private long _queuedAtCheck;

        // How often this lane is in the pool's queue.
        private int _offers;
        private int _spares;
        private bool _isChecked;
        private bool _isPoolBehind;

        public Lane(string threadName)
        {
            _threadName = threadName;
            _check = new Alarm(Check);
            Time = new LaneTime(this);
            Context = new LaneContext(this);
        }

        /// <summary>Real time, with timers whose callbacks run in this lane.</summary>
        public TimeProvider Time { get; }

        /// <summary>Posts to this lane. It is never a thread's context while other code runs there.</summary>
        public SynchronizationContext Context { get; }

        /// <summary>Whether spare threads serve this lane, because the pool has not.</summary>
        public bool IsPoolBehind => Volatile.Read(ref _isPoolBehind);

        public void Queue(IThreadPoolWorkItem work) => Add(work);

        /// <summary>Queues an action, which must not throw. No execution context flows to it.</summary>
        public void Queue(Action work) => Add(work);

        /// <summary>Continues behind what is queued, never on the calling thread.</summary>
        public Awaiter Yield() => new(task: null, this, throws: false);

        /// <summary>Waits for so long, or until the token is signalled. It does not throw.</summary>
        public Awaiter Pause(TimeSpan span, CancellationToken end = default) => Task.Delay(span, Time, end).EndOn(this);

        void IThreadPoolWorkItem.Execute()
        {
            if (Interlocked.Decrement(ref _offers) == 0 && Volatile.Read(ref _isPoolBehind))
            {
                Interlocked.Exchange(ref _isPoolBehind, false);
                for (int left = _work.Count; left > 0; left--)
                {
                    Offer();
                }
            }

            _ = TryRunNext();
        }

        protected override void QueueTask(Task task) => Add(task);

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
            !taskWasPreviouslyQueued
            && SynchronizationContext.Current is null
            && (this == Library || t_spareOf != Library)
            && TryExecuteTask(task);

        protected override IEnumerable<Task> GetScheduledTasks() => _work.OfType<Task>();

        private void Add(object work)
        {
            Interlocked.Increment(ref _queued);
            _work.Enqueue(work);
            if (Volatile.Read(ref _isPoolBehind))
            {
                _wakeSpare.Release();
            }
            else
            {
                Offer();
            }

            CheckLater();
        }

        private void Offer()
        {
            Interlocked.Increment(ref _offers);
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        private bool TryRunNext()
        {
            if (!_work.TryDequeue(out object? work))
            {
                return false;
            }

            Interlocked.Increment(ref _taken);
            switch (work)
            {
                case Task task:
                    TryExecuteTask(task);
                    break;
                case IThreadPoolWorkItem item:
                    item.Execute();
                    break;
                default:
                    ((Action)work)();
                    break;
            }

            return true;
        }

        private void CheckLater()
        {
            if (!Volatile.Read(ref _isChecked) && !Interlocked.Exchange(ref _isChecked, true))
            {
                Volatile.Write(ref _queuedAtCheck, Volatile.Read(ref _queued));
                _check.Set(s_maxDelay, period: TimeSpan.Zero);
            }
        }

        // On the clock's thread.
        private void Check()
        {
            if (Volatile.Read(ref _taken) < Volatile.Read(ref _queuedAtCheck))
            {
                Interlocked.Exchange(ref _isPoolBehind, true);
                Offer();
                _wakeSpare.Release();
                if (Interlocked.Increment(ref _spares) > MaxSpares || !TryStartThread(_threadName, RunSpare))
                {
                    Interlocked.Decrement(ref _spares);
                }
            }

            Interlocked.Exchange(ref _isChecked, false);
            if (Volatile.Read(ref _taken) < Volatile.Read(ref _queued))
            {
                CheckLater();
            }
        }

        private void RunSpare()
        {
            t_spareOf = this;
            while (TryRunNext() || _wakeSpare.Wait(s_spareIdleTime) || Volatile.Read(ref _isPoolBehind))
            {
                if (!Volatile.Read(ref _isPoolBehind))
                {
                    break;
                }
            }

            Interlocked.Decrement(ref _spares);
        }
    }

    /// <summary>False if the process may start no more threads.</summary>
    public static bool TryStartThread(string name, ThreadStart run)
    {
        try
        {
            new Thread(run) { IsBackground = true, Name = name }.UnsafeStart();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private sealed class LaneContext(Lane lane) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => lane.Queue(() => d(state));
    }
}
