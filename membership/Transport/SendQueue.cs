using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>Frames that wait to be sent: bounded, never blocking, with one waiter.</summary>
internal sealed class SendQueue(LinkOptions options) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Queue<QueuedFrame> _frames = new();
    private readonly SemaphoreSlim _arrived = new(0);

    // On their way into a connection's buffer: taken together, written one by one without the gate. Only one moves at a time.
    private readonly QueuedFrame[] _moving = new QueuedFrame[64];
    private volatile int _count;
    private bool _signalled;
    private bool _isCloseRequested;
    private long _bytes;
    private long _dropped;

    /// <summary>Frames that wait.</summary>
    public int Count => _count;

    /// <summary>Bytes that wait.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Frames that found no room.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Adds a frame, or drops by the policy.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="overflowed">True when anything was dropped.</param>
    /// <returns>False when this frame was dropped.</returns>
    public bool Add(QueuedFrame frame, out bool overflowed)
    {
        bool added = true;
        overflowed = false;
        lock (_gate)
        {
            _isCloseRequested = false;
            while (_frames.Count > 0 && IsFullFor(frame))
            {
                overflowed = true;
                _dropped++;
                if (options.Overflow == QueueOverflow.DropNewest)
                {
                    added = false;
                    break;
                }

                _bytes -= _frames.Dequeue().Length;
            }

            if (added)
            {
                _frames.Enqueue(frame);
                _bytes += frame.Length;
            }

            _count = _frames.Count;
        }

        return added;
    }

    /// <summary>Takes out all that waits, in order.</summary>
    public QueuedFrame[] TakeAll()
    {
        lock (_gate)
        {
            QueuedFrame[] all = [.. _frames];
            _frames.Clear();
            (_bytes, _count) = (0, 0);
            return all;
        }
    }

    /// <summary>Wakes who waits for frames.</summary>
    public void Signal()
    {
        lock (_gate)
        {
            if (!_signalled)
            {
                _signalled = true;
                _arrived.Release();
            }
        }
    }

    /// <summary>Asks the waiter to close its connection. The next frame withdraws the request.</summary>
    public void RequestClose()
    {
        lock (_gate)
        {
            _isCloseRequested = true;
            Signal();
        }
    }

    /// <summary>Takes the request to close, if there is one and no frame is left.</summary>
    /// <param name="dropsFrames">Frames from before the request are dropped, and so do not prevent it.</param>
    public bool TryTakeClose(bool dropsFrames)
    {
        lock (_gate)
        {
            if (!_isCloseRequested || (_frames.Count > 0 && !dropsFrames))
            {
                return false;
            }

            _dropped += TakeAll().Length;
            _isCloseRequested = false;
            return true;
        }
    }

    /// <summary>Waits until frames wait, or a close is requested.</summary>
    public async ValueTask WaitAsync(CancellationToken cancellation)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_frames.Count > 0 || _isCloseRequested)
                {
                    return;
                }
            }

            // With the token, the semaphore would continue on the thread pool.
            using (cancellation.UnsafeRegister(static queue => ((SendQueue)queue!).Signal(), this))
            {
                await _arrived.WaitAsync(CancellationToken.None).On(Lanes.Library);
            }

            lock (_gate)
            {
                _signalled = false;
            }

            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>
    /// Moves frames, at least one and up to about <paramref name="maxBytes"/>, into the connection's output buffer. To be called by one thread at a time.
    /// </summary>
    /// <returns>How many.</returns>
    public int MoveTo(FrameConnection connection, int maxBytes)
    {
        int count = 0;
        while (_count > 0 && TakeSome(connection.BufferedBytes, maxBytes) is > 0 and int taken)
        {
            count += taken;
            foreach (QueuedFrame frame in _moving.AsSpan(0, taken))
            {
                frame.BufferTo(connection);
            }

            _moving.AsSpan(0, taken).Clear();
        }

        return count;
    }

    private int TakeSome(long bytes, int maxBytes)
    {
        int taken = 0;
        lock (_gate)
        {
            while (taken < _moving.Length && (bytes == 0 || bytes < maxBytes) && _frames.TryDequeue(out QueuedFrame frame))
            {
                _moving[taken++] = frame;
                _bytes -= frame.Length;
                bytes += FrameConnection.HeaderBytes + frame.Length;
            }

            _count = _frames.Count;
        }

        return taken;
    }

    /// <inheritdoc/>
    public void Dispose() => _arrived.Dispose();

    private bool IsFullFor(QueuedFrame frame) =>
        _frames.Count >= options.MaxQueuedFrames || _bytes + frame.Length > options.MaxQueuedBytes;
}
