using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;
using Cluster.Threading;

namespace Cluster.Transport.Polling;

/// <summary>
/// One thread that waits for many sockets, and runs their readers itself. The framework's sockets wake one thread to wait, a
/// second to read and often a third to write, which costs several times as much as a short request. A reader must never block.
/// </summary>
public sealed class SocketLoop : IDisposable
{
    // Enough for a client's release and its next request, between two answers of a peer.
    private const int RoundsPolledAfterLink = 3;

    // After so much work the sockets are served again, though more is queued.
    private const int MaxRoundUs = 1000;

    // A round's work stays on the loop while it takes about as long as handing it over would, with room for a few writes.
    private const int BriefWorkUs = 10;
    private const int AllowanceUs = 150;

    private readonly EventPoll _poll = new();
    private readonly ConcurrentDictionary<long, LoopStream> _streams = new();
    private readonly Lock _gate = new();
    private readonly Func<Action, IThreadPoolWorkItem?>? _collectWork;
    private readonly Action _wakeReaders;
    private readonly ReadingTurns _turns;
    private readonly BriefPolling _polling = new();

    // Filled by readers, and so touched only by the thread that has the turn.
    private readonly Queue<IThreadPoolWorkItem> _work = new();
    private readonly Queue<LoopStream> _unfinished = new();
    private int _readingThread;
    private List<Action> _deferred = [];
    private List<Action> _running = [];
    private int _loopThread;
    private int _events;
    private int _roundsToPoll;
    private long _workSince;
    private int _worksInRound;
    private long _lastKey;
    private volatile bool _isDisposed;

    /// <summary>Starts the loop.</summary>
    /// <param name="collectWork">
    /// Calls its argument, which runs the readers, and returns work that they have left. Unlike a reader it may block: see
    /// <see cref="ReadingTurns"/>.
    /// </param>
    /// <exception cref="IOException">The process has no descriptor left.</exception>
    public SocketLoop(Func<Action, IThreadPoolWorkItem?>? collectWork = null)
    {
        _collectWork = collectWork;
        _wakeReaders = WakeReaders;
        _turns = new ReadingTurns(RunUntilWork);

        // A loop that failed would leave every reader waiting in silence.
        _ = _turns.RunAsync().ContinueWith(
            static ended => Environment.FailFast("the socket loop has failed", ended.Exception),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default);
    }

    /// <summary>Whether it waits with <see cref="BriefPolling"/> while links are busy, trading CPU time for latency.</summary>
    public bool PollsBriefly { get; init; }

    /// <summary>True on the loop's thread, where <see cref="TryDefer"/> is likely to succeed.</summary>
    public bool HasTurn => Volatile.Read(ref _loopThread) == Environment.CurrentManagedThreadId;

    /// <summary>True within a reader on the loop's thread. Unlike work, it never blocks.</summary>
    public bool IsInReader => _readingThread == Environment.CurrentManagedThreadId;

    /// <summary>While <see cref="HasTurn"/>: how much work is still to run before the loop waits again.</summary>
    public int QueuedWork => _work.Count;

    /// <summary>Takes over a connected socket.</summary>
    /// <exception cref="IOException">The kernel refused to watch it; the socket is closed.</exception>
    public LoopStream Open(Socket socket)
    {
        LoopStream stream = new(this, socket, Interlocked.Increment(ref _lastKey));
        _streams[stream.Key] = stream;
        try
        {
            _poll.Add(socket.SafeHandle, stream.Key);
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    /// <summary>On the loop's thread: has an action run before the loop waits again. Elsewhere: false.</summary>
    public bool TryDefer(Action action)
    {
        int thread = Environment.CurrentManagedThreadId;
        if (Volatile.Read(ref _loopThread) != thread)
        {
            return false;
        }

        lock (_gate)
        {
            if (_loopThread != thread)
            {
                return false; // Its work has lasted, and another thread has taken the loop over.
            }

            _deferred.Add(action);
            return true;
        }
    }

    /// <summary>Ends the thread. Dispose the streams first.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                _isDisposed = true;
                _poll.Interrupt();
            }
        }
    }

    /// <summary>Runs work that may block: from a reader, on its thread after this round; from elsewhere, on the pool.</summary>
    public void Run(IThreadPoolWorkItem work)
    {
        if (IsInReader)
        {
            _work.Enqueue(work);
        }
        else
        {
            Lanes.Callers.Queue(work);
        }
    }

    /// <summary>From a reader: has its stream woken in the next round, after the others. Elsewhere: false.</summary>
    internal bool TryWakeAgain(LoopStream stream)
    {
        if (IsInReader)
        {
            _unfinished.Enqueue(stream);
        }

        return IsInReader;
    }

    internal void Remove(long key, Socket socket)
    {
        lock (_gate)
        {
            if (_streams.TryRemove(key, out _) && !_isDisposed && !socket.SafeHandle.IsClosed)
            {
                _poll.Remove(socket.SafeHandle);
            }
        }
    }

    private IThreadPoolWorkItem? RunUntilWork()
    {
        IThreadPoolWorkItem? left;
        while ((left = NextWork()) is null && RunDeferred())
        {
            _events = _unfinished.Count + _work.Count > 0 ? _poll.Wait(0)
                : PollsBriefly && _roundsToPoll > 0 ? _polling.Wait(_poll, static (poll, timeout) => poll.Wait(timeout))
                : _poll.Wait(Timeout.Infinite);
            if (_collectWork is null)
            {
                WakeReaders();
                if (_work.Count > 0)
                {
                    _ = RunDeferred(); // Answers to peers must not wait for a user's code.
                }
            }
            else if (_collectWork(_wakeReaders) is { } work)
            {
                return work;
            }
        }

        if (left is null)
        {
            LeaveWorkToPool();
            _poll.Dispose();
        }

        return left;
    }

    // Each round is judged by itself. Work runs slowly beside the pool's, so a verdict that lasted would confirm itself.
    private IThreadPoolWorkItem? NextWork()
    {
        if (_work.Count == 0)
        {
            return null;
        }

        long now = Stopwatch.GetTimestamp();
        _workSince = _worksInRound == 0 ? now : _workSince;
        double tookUs = Stopwatch.GetElapsedTime(_workSince, now).TotalMicroseconds;
        if (tookUs > AllowanceUs + (BriefWorkUs * _worksInRound++))
        {
            LeaveWorkToPool();
            return null;
        }

        return tookUs < MaxRoundUs ? _work.Dequeue() : null;
    }

    private void LeaveWorkToPool()
    {
        while (_work.TryDequeue(out IThreadPoolWorkItem? work))
        {
            Lanes.Callers.Queue(work);
        }
    }

    /// <returns>False once the loop is disposed.</returns>
    private bool RunDeferred()
    {
        while (true)
        {
            lock (_gate)
            {
                // First of all: work that has lost the turn could else keep this thread here.
                _loopThread = _isDisposed ? 0 : Environment.CurrentManagedThreadId;
                if (_deferred.Count == 0)
                {
                    return !_isDisposed;
                }

                (_running, _deferred) = (_deferred, _running);
            }

            _running.ForEach(static action => action());
            _running.Clear();
        }
    }

    private void WakeReaders()
    {
        _readingThread = Environment.CurrentManagedThreadId;
        int unfinished = _unfinished.Count;
        _roundsToPoll = Math.Max(_roundsToPoll - 1, 0);
        for (int index = 0; index < _events; index++)
        {
            if (_streams.TryGetValue(_poll.KeyOf(index), out LoopStream? stream))
            {
                _roundsToPoll = stream.IsLink ? RoundsPolledAfterLink : _roundsToPoll;
                stream.Arrived(_poll.IsHangUp(index));
            }
        }

        for (; unfinished > 0; unfinished--)
        {
            _unfinished.Dequeue().Resume();
        }

        _readingThread = 0;
        _worksInRound = 0;
    }
}
