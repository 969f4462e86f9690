using Cluster.Transport;
using Cluster.Transport.Polling;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// The writing half of a connection. The thread that adds a message writes it, as far as that needs no waiting. On the thread of
/// a <see cref="SocketLoop"/> the write is deferred until the loop is idle, so that what was added meanwhile shares it.
/// </summary>
internal sealed class MessageSender
{
    private const int ChunkBytes = 4096;

    // Bounds the number of small messages that may wait.
    private const int OverheadBytes = 40;

    private readonly Lock _gate = new();
    private readonly Queue<Chunk> _full = new();
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Stream _stream;
    private readonly SocketLoop? _loop;
    private readonly QueueBudget _budget;
    private readonly CancellationToken _abort;
    private readonly Action _write;
    private Chunk? _open;
    private Chunk? _spare;
    private long _queuedBytes;
    private bool _isWriting;
    private bool _isClosed;

    public MessageSender(Stream stream, SocketLoop? loop, QueueBudget budget, CancellationToken abort)
    {
        (_stream, _loop, _budget, _abort) = (stream, loop, budget, abort);
        _write = () => _ = WriteAsync();
    }

    public long QueuedBytes => Volatile.Read(ref _queuedBytes);

    /// <summary>Completes after <see cref="Close"/>, when all is written or nothing more can be.</summary>
    public Task Done => _done.Task;

    /// <summary>False when it is closed, or a write has failed.</summary>
    public bool TryAdd(ReadOnlySpan<byte> message)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                return false;
            }

            ChunkWithRoom(FrameConnection.HeaderBytes + message.Length).Add(message);
            Count(message.Length + OverheadBytes);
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
            for (Chunk? chunk = Next(written: null); chunk is not null; chunk = Next(chunk))
            {
                _abort.ThrowIfCancellationRequested();
                await _stream.WriteAsync(chunk.Bytes.AsMemory(0, chunk.Length), _abort).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Nothing more can be sent. The reader goes on: what the other end said before it hung up (goodbye, perhaps) must be
            // heard.
            lock (_gate)
            {
                _isClosed = true;
                _full.Clear();
                _open = null;
                Count(-_queuedBytes);
                _done.TrySetResult();
            }
        }
    }

    private Chunk ChunkWithRoom(int bytes)
    {
        if (_open is not null && _open.Length + bytes > _open.Bytes.Length)
        {
            Array.Resize(ref _open.Bytes, _open.Length); // The budget does not count unused room.
            _full.Enqueue(_open);
            _open = null;
        }

        if (_open is null && bytes <= ChunkBytes)
        {
            (_open, _spare) = (_spare, null);
        }

        return _open ??= new Chunk(Math.Max(bytes, ChunkBytes));
    }

    // Null: nothing waits, and this thread has stopped being the writer.
    private Chunk? Next(Chunk? written)
    {
        lock (_gate)
        {
            if (written?.Bytes.Length == ChunkBytes)
            {
                (_spare, written.Length, written.Counted) = (written, 0, 0);
            }

            if (!_full.TryDequeue(out Chunk? next))
            {
                (next, _open) = (_open, null);
            }

            _isWriting = next is not null;
            if (next is not null)
            {
                Count(-next.Counted);
            }
            else if (_isClosed)
            {
                _done.TrySetResult();
            }

            return next;
        }
    }

    private void Count(long bytes)
    {
        Volatile.Write(ref _queuedBytes, _queuedBytes + bytes);
        _budget.Add(bytes);
    }

    /// <summary>Whole frames that go in one write.</summary>
    private sealed class Chunk(int capacity)
    {
        public byte[] Bytes = new byte[capacity];
        public int Length;
        public int Counted;

        public void Add(ReadOnlySpan<byte> message)
        {
            FrameConnection.WriteHeader(Bytes.AsSpan(Length), message);
            message.CopyTo(Bytes.AsSpan(Length + FrameConnection.HeaderBytes));
            Length += FrameConnection.HeaderBytes + message.Length;
            Counted += message.Length + OverheadBytes;
        }
    }
}
