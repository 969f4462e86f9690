using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>
/// Two threads that take turns at reading one connection: what arrives for somebody who waits is handed to him on the thread that has read it, without
/// waking another one first (the leader/followers pattern: Schmidt et al., 2000). When the other thread is busy, the pool gets the work.
/// </summary>
/// <remarks>
/// Short work costs less than a change of threads, so the reader keeps its turn meanwhile, and the other thread takes over only if the work
/// lasts for a millisecond or two. While work tends to be long, it takes over at once. After a run of short works
/// it looks only every 8 ms, because each look costs as much as a request.
/// </remarks>
/// <param name="read">Reads until there is work, and returns it; null at the end. Never called by both at once.</param>
[SuppressMessage("Design", "CA1001", Justification = "An event whose wait handle nobody asks for holds nothing that needs an end.")]
internal sealed class ReadingTurns(Func<IThreadPoolWorkItem?> read)
{
    private const int WatchMs = 1;
    private const int RelaxedWatchMs = 8;
    private const int WorksBeforeRelaxing = 32;
    private const int TimedOneIn = 7;
    private const int LongWorkUs = 100;

    // A work over the limit outweighs this many below it. So it takes three in a row, or over one in nine, to change the verdict.
    private const int Weight = 8;

    // It must not spin: the reader may need the CPU.
    private readonly ManualResetEventSlim _wake = new(false, spinCount: 0);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _hasOther;
    private volatile bool _isOtherFree;
    private int _isOtherAsleep;
    private long _works;

    // The number of the work that keeps the reader from reading; 0: none. Whoever clears it has the turn.
    private long _busyWith;
    private long _lastTakenOver;

    // Counted, not averaged: one preemption would outweigh a hundred works. Both threads write it; a lost update does no harm.
    private volatile int _overLong;

    private bool IsWorkLong => _overLong > 2 * Weight;

    /// <summary>Reads on one thread, and on two from the first work on. Completes with the end of reading, though work may still be under way.</summary>
    /// <exception cref="Exception">What reading threw.</exception>
    public Task RunAsync()
    {
        StartThread(hasTurn: true);
        return _end.Task;
    }

    private void StartThread(bool hasTurn) => new Thread(() => TakeTurns(hasTurn)) { IsBackground = true, Name = "link reader" }.UnsafeStart();

    private void TakeTurns(bool hasTurn)
    {
        while ((hasTurn || WaitForTurn()) && TryRead(out IThreadPoolWorkItem? work))
        {
            hasTurn = Run(work!);
        }

        _wake.Set(); // the other one ends too
    }

    private bool TryRead(out IThreadPoolWorkItem? work)
    {
        work = null;
        try
        {
            work = read();
            if (work is null)
            {
                _end.TrySetResult();
            }
        }
        catch (Exception e)
        {
            _end.TrySetException(e);
        }

        return work is not null;
    }

    /// <returns>False when the other thread has taken the turn meanwhile.</returns>
    private bool Run(IThreadPoolWorkItem work)
    {
        if (!_hasOther)
        {
            _hasOther = _isOtherFree = true;
            StartThread(hasTurn: false);
        }
        else if (!_isOtherFree)
        {
            Lanes.Callers.Queue(work);
            return true;
        }

        long number = Interlocked.Increment(ref _works);
        Interlocked.Exchange(ref _busyWith, number);
        if (Interlocked.Exchange(ref _isOtherAsleep, 0) == 1 || IsWorkLong)
        {
            _wake.Set();
        }

        bool hadTurn = Volatile.Read(ref _busyWith) == number; // False: it was preempted, which is not the work's fault.
        if (_overLong == 0 && number % TimedOneIn != 0)
        {
            work.Execute();
        }
        else
        {
            RunTimed(work);
        }

        bool hasTurn = Interlocked.CompareExchange(ref _busyWith, 0, number) == number;
        if (hadTurn && !hasTurn)
        {
            _lastTakenOver = number;
        }

        return hasTurn;
    }

    private void RunTimed(IThreadPoolWorkItem work)
    {
        long start = Stopwatch.GetTimestamp();
        work.Execute();
        double tookUs = Stopwatch.GetElapsedTime(start).TotalMicroseconds;
        _overLong = Math.Clamp(_overLong + (tookUs > LongWorkUs ? Weight : -1), 0, 4 * Weight);
    }

    /// <returns>False at the end of reading.</returns>
    private bool WaitForTurn()
    {
        long seen = 0;
        _isOtherFree = true;
        while (!_end.Task.IsCompleted)
        {
            long busyWith = Volatile.Read(ref _busyWith);
            if (busyWith != 0 && (busyWith == seen || IsWorkLong))
            {
                _isOtherFree = false; // first: once the turn is taken, the other thread may set it
                if (Interlocked.CompareExchange(ref _busyWith, 0, busyWith) == busyWith)
                {
                    return true;
                }

                _isOtherFree = true;
            }

            long works = Volatile.Read(ref _works);
            if (works == seen)
            {
                Interlocked.Exchange(ref _isOtherAsleep, 1);
            }

            _wake.Wait(Volatile.Read(ref _busyWith) != 0 ? WatchMs
                : works == seen ? Timeout.Infinite
                : works - _lastTakenOver > WorksBeforeRelaxing ? RelaxedWatchMs
                : WatchMs);
            _wake.Reset();
            seen = works;
        }

        return false;
    }
}
