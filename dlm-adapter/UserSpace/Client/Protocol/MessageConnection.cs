using System.Threading.Channels;
using Cluster.Transport;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// Messages over a stream, one a frame. Sending never waits: messages are queued, and an end that lets more pile up than
/// the <see cref="QueueBudget"/> allows is cut off.
/// </summary>
internal sealed class MessageConnection<TSend, TReceive> : IAsyncDisposable
    where TSend : IMessage<TSend>
    where TReceive : IMessage<TReceive>
{
    // What an array and its place in the queue take beyond the message.
    private const int OverheadBytes = 40;
    private const int CoalesceBytes = 64 * 1024;
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly FrameConnection _frames;
    private readonly MessageParser<TReceive> _parser;
    private readonly QueueBudget _budget;
    private readonly Channel<byte[]> _queue = Channel.CreateUnbounded<byte[]>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _life = new();
    private readonly CancellationTokenSource _reading = new();
    private readonly Task _writing;
    private string? _abortReason;
    private long _queuedBytes;
    private volatile bool _isFaulted;

    public MessageConnection(Stream stream, MessageParser<TReceive> parser, QueueBudget? budget = null)
    {
        _frames = new FrameConnection(stream, LockdProtocol.MaxMessageBytes);
        _parser = parser;
        _budget = budget ?? new QueueBudget(QueueBudget.DefaultBytesEach);
        _writing = Task.Run(WriteAsync);
    }

    /// <summary>Whether this end stopped <see cref="ReadAllAsync"/>: for a protocol error, a full queue or an abort.</summary>
    public bool IsFaulted => _isFaulted;

    /// <summary>
    /// Queues a message. False when the connection is closed, or was cut off just now because too much waits or the message is
    /// longer than the protocol allows.
    /// </summary>
    public bool TrySend(TSend message)
    {
        byte[] body = message.ToByteArray();
        if (body.Length > LockdProtocol.MaxMessageBytes)
        {
            // Found here, not by the writer: its failure would come out of the disposal and leave the stream open.
            Abort($"a message of {body.Length} bytes was to be sent; at most {LockdProtocol.MaxMessageBytes} are allowed");
            return false;
        }

        long queued = Volatile.Read(ref _queuedBytes);
        if (!_budget.Allows(queued + body.Length))
        {
            StopReading($"the other end does not read: {queued} bytes wait for it, which is the limit");
        }

        return !_reading.IsCancellationRequested && TryQueue(body);
    }

    /// <summary>Queues the one short message that says why the connection ends, even after it was cut off.</summary>
    public void SendLast(TSend message) => TryQueue(message.ToByteArray());

    /// <summary>The next message.</summary>
    /// <exception cref="IOException">The connection ended, or what arrived is no frame.</exception>
    /// <exception cref="InvalidDataException">The frame holds no such message.</exception>
    /// <exception cref="OperationCanceledException">Given up.</exception>
    public async Task<TReceive> ReceiveAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _reading.Token);
        return await ReadAsync(linked.Token).ConfigureAwait(false)
            ?? throw new EndOfStreamException("the other end closed the connection");
    }

    /// <summary>
    /// Hands all messages to <paramref name="handle"/>, until it answers false or throws <see cref="InvalidDataException"/>, or
    /// the connection ends. Returns why it ended.
    /// </summary>
    public async Task<string> ReadAllAsync(Func<TReceive, ValueTask<bool>> handle)
    {
        try
        {
            while (await ReadAsync(_reading.Token).ConfigureAwait(false) is { } message)
            {
                if (!await handle(message).ConfigureAwait(false))
                {
                    return "closed normally";
                }
            }

            return "the other end closed it";
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException or ObjectDisposedException)
        {
            _isFaulted = e is InvalidDataException || Volatile.Read(ref _abortReason) is not null;
            return Volatile.Read(ref _abortReason) ?? e.Message;
        }
    }

    /// <summary>Ends reading and writing at once; what is queued is dropped.</summary>
    public void Abort(string reason)
    {
        StopReading(reason);
        _queue.Writer.TryComplete();
        _life.Cancel();
    }

    /// <summary>Sends what is queued, for a bounded time, then closes.</summary>
    public async ValueTask CloseAsync()
    {
        _queue.Writer.TryComplete();
        try
        {
            await _writing.WaitAsync(FlushTimeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The other end does not read; it will see the end of the connection.
        }

        await DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Abort("closed by this end");
        await _writing.ConfigureAwait(false);
        await _frames.DisposeAsync().ConfigureAwait(false);
    }

    private void StopReading(string reason)
    {
        Interlocked.CompareExchange(ref _abortReason, reason, null);
        _reading.Cancel();
    }

    private bool TryQueue(byte[] body)
    {
        Count(body.Length + OverheadBytes);
        if (_queue.Writer.TryWrite(body))
        {
            return true;
        }

        Count(-body.Length - OverheadBytes);
        return false;
    }

    private void Count(long bytes)
    {
        Interlocked.Add(ref _queuedBytes, bytes);
        _budget.Add(bytes);
    }

    private async Task<TReceive?> ReadAsync(CancellationToken cancellation)
    {
        if (await _frames.ReadAsync(cancellation).ConfigureAwait(false) is not { } body)
        {
            return default;
        }

        try
        {
            return _parser.ParseFrom(body.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException($"a frame of {body.Length} bytes holds no {typeof(TReceive).Name}: {e.Message}", e);
        }
    }

    private async Task WriteAsync()
    {
        try
        {
            while (await _queue.Reader.WaitToReadAsync(_life.Token).ConfigureAwait(false))
            {
                while (_frames.BufferedBytes < CoalesceBytes && _queue.Reader.TryRead(out byte[]? body))
                {
                    _frames.Buffer(body);
                    Count(-body.Length - OverheadBytes);
                }

                await _frames.FlushAsync(_life.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // Nothing more can be sent. The reader goes on: what the other end said before it hung up (goodbye, perhaps) must be
            // heard.
            _queue.Writer.TryComplete();
            while (_queue.Reader.TryRead(out byte[]? dropped))
            {
                Count(-dropped.Length - OverheadBytes);
            }
        }
    }
}
