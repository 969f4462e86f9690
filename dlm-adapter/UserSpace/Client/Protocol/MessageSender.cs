using Cluster.Transport;
using Cluster.Transport.Polling;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// The writing half of a connection. The thread that adds a message writes it, as far as that needs no waiting. On the thread of
/// a <see cref="SocketLoop"/> the write is deferred until the loop is idle, so that what was added meanwhile shares it.
/// </summary>
internal sealed class MessageSender
{
    // What an array and its place in the queue take beyond the message.
    private const int OverheadBytes = 40;
    private const int CoalesceBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<byte[]> _queue = new();
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FrameConnection _frames;
    private readonly SocketLoop? _loop;
    private readonly QueueBudget _budget;
    private readonly CancellationToken _abort;
    private readonly Action _write;
    private long _queuedBytes;
    private bool _isWriting;
    private bool _isClosed;

    public MessageSender(FrameConnection frames, SocketLoop? loop, QueueBudget budget, CancellationToken abort)
    {
        (_frames, _loop, _budget, _abort) = (frames, loop, budget, abort);
        _write = () => _ = WriteAsync();
    }

    public long QueuedBytes => Volatile.Read(ref _queuedBytes);

    /// <summary>Completes after <see cref="Close"/>, when all is written or nothing more can be.</summary>
    public Task Done => _done.Task;

    /// <summary>False when it is closed, or a write has failed.</summary>
    public bool TryAdd(byte[] body)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            _queue.Enqueue(body);
            Count(body.Length + OverheadBytes);
            if (_isWriting)
            {
                return true;
            }

            _isWriting = true;
        }

        if (_loop?.TryDefer(_write) != true)
        {
            _write();
        }

        return true;
    }

    /// <summary>Takes no more messages.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            if (!_isWriting)
            {
                _done.TrySetResult();
            }
        }
    }

    private async Task WriteAsync()
    {
        try
        {
            while (TryBuffer())
            {
                _abort.ThrowIfCancellationRequested();
                await _frames.FlushAsync(_abort).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Nothing more can be sent. The reader goes on: what the other end said before it hung up (goodbye, perhaps) must be
            // heard.
            lock (_gate)
            {
                _isClosed = true;
                _queue.Clear();
                Count(-_queuedBytes);
                _done.TrySetResult();
            }
        }
    }

    // False: nothing waits, and this thread has stopped being the writer.
    private bool TryBuffer()
    {
        lock (_gate)
        {
            while (_frames.BufferedBytes < CoalesceBytes && _queue.TryDequeue(out byte[]? body))
            {
                _frames.Buffer(body);
                Count(-body.Length - OverheadBytes);
            }

            _isWriting = _frames.BufferedBytes > 0;
            if (!_isWriting && _isClosed)
            {
                _done.TrySetResult();
            }

            return _isWriting;
        }
    }

    private void Count(long bytes)
    {
        Volatile.Write(ref _queuedBytes, _queuedBytes + bytes);
        _budget.Add(bytes);
    }
}
