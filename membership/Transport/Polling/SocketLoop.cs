using System.Collections.Concurrent;
using System.Net.Sockets;

namespace Cluster.Transport.Polling;

/// <summary>
/// One thread that waits for many sockets, and runs their readers itself. The framework's sockets wake one thread to wait, a
/// second to read and often a third to write, which costs several times as much as a short request. A reader must never block.
/// </summary>
public sealed class SocketLoop : IDisposable
{
    private readonly EventPoll _poll = new();
    private readonly ConcurrentDictionary<long, LoopStream> _streams = new();
    private readonly Lock _gate = new();
    private readonly Func<Action, IThreadPoolWorkItem?>? _collectWork;
    private readonly Action _wakeReaders;
    private List<Action> _deferred = [];
    private List<Action> _running = [];
    private int _loopThread;
    private int _events;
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

        // A loop that failed would leave every reader waiting in silence.
        _ = new ReadingTurns(RunUntilWork).RunAsync().ContinueWith(
            static ended => Environment.FailFast("the socket loop has failed", ended.Exception),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default);
    }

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
        while (RunDeferred())
        {
            _events = _poll.Wait();
            if (_collectWork is null)
            {
                WakeReaders();
            }
            else if (_collectWork(_wakeReaders) is { } work)
            {
                return work;
            }
        }

        _poll.Dispose();
        return null;
    }

    /// <returns>False once the loop is disposed.</returns>
    private bool RunDeferred()
    {
        while (true)
        {
            lock (_gate)
            {
                if (_deferred.Count == 0)
                {
                    _loopThread = _isDisposed ? 0 : Environment.CurrentManagedThreadId;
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
        for (int index = 0; index < _events; index++)
        {
            if (_streams.TryGetValue(_poll.KeyOf(index), out LoopStream? stream))
            {
                stream.Arrived(_poll.IsHangUp(index));
            }
        }
    }
}
