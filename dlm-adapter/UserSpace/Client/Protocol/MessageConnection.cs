using Cluster.Threading;
using Cluster.Transport;
using Cluster.Transport.Polling;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>
/// Messages over a stream, one a frame. Sending never waits: messages are queued, and an end that lets more pile up than
/// the <see cref="QueueBudget"/> allows is cut off.
/// </summary>
internal sealed class MessageConnection<TSend, TReceive> : IAsyncDisposable
    where TSend : IMessage<TSend>
    where TReceive : class, IMessage<TReceive>
{
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly FrameConnection _frames;
    private readonly LoopStream? _polled;
    private readonly MessageParser<TReceive> _parser;
    private readonly QueueBudget _budget;
    private readonly CancellationTokenSource _life = new();
    private readonly CancellationTokenSource _reading = new();
    private readonly MessageSender _sender;
    private string? _abortReason;
    private volatile bool _isFaulted;

    public MessageConnection(Stream stream, MessageParser<TReceive> parser, QueueBudget? budget = null)
    {
        _frames = new FrameConnection(stream, LockdProtocol.MaxMessageBytes) { LendsFrames = true, StartsSmall = true };
        _parser = parser;
        _budget = budget ?? new QueueBudget(QueueBudget.DefaultBytesEach);
        _polled = stream as LoopStream;
        _sender = new MessageSender(stream, _polled?.Loop, _budget, _life.Token);
    }

    /// <summary>Whether this end stopped <see cref="ReadAllAsync"/>: for a protocol error, a full queue or an abort.</summary>
    public bool IsFaulted => _isFaulted;

    /// <summary>What <see cref="ReadAllAsync"/> tries before the parser; see <see cref="PlainReader"/>.</summary>
    public Func<ReadOnlySpan<byte>, TReceive?>? TryReadPlain { get; init; }

    /// <summary>
    /// Queues a message. False when the connection is closed, or was cut off just now because too much waits or the message is
    /// longer than the protocol allows.
    /// </summary>
    public bool TrySend(TSend message)
    {
        int length = message.CalculateSize();
        if (length > LockdProtocol.MaxMessageBytes)
        {
            // Found here, not by the writer: its failure would come out of the disposal and leave the stream open.
            Abort($"a message of {length} bytes was to be sent; at most {LockdProtocol.MaxMessageBytes} are allowed");
            return false;
        }

        Span<byte> encoded = length <= PlainWriter.MaxBytes ? stackalloc byte[length] : new byte[length];
        message.WriteTo(encoded);
        return TrySend(encoded);
    }

    /// <summary>The same for a message that is encoded already, and not too long.</summary>
    public bool TrySend(ReadOnlySpan<byte> message)
    {
        long queued = _sender.QueuedBytes;
        if (!_budget.Allows(queued + message.Length))
        {
            StopReading($"the other end does not read: {queued} bytes wait for it, which is the limit");
        }

        return !_reading.IsCancellationRequested && _sender.TryAdd(message);
    }

    /// <summary>Queues the one short message that says why the connection ends, even after it was cut off.</summary>
    public void SendLast(TSend message) => _sender.TryAdd(message.ToByteArray());

    /// <summary>The next message.</summary>
    /// <exception cref="IOException">The connection ended, or what arrived is no frame.</exception>
    /// <exception cref="InvalidDataException">The frame holds no such message.</exception>
    /// <exception cref="OperationCanceledException">Given up.</exception>
    public async Task<TReceive> ReceiveAsync(CancellationToken cancellation)
    {
        using CancellationTokenSource linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _reading.Token);
        try
        {
            using (_polled?.WakeAt(linked.Token))
            {
                for (bool hasInput = _frames.HasInput; _polled is not null && !hasInput; hasInput = _frames.TryFill(_polled))
                {
                    linked.Token.ThrowIfCancellationRequested();
                    await _polled.WhenReadableAsync().ConfigureAwait(false);
                }
            }

            return Parse(await _frames.ReadAsync(linked.Token).ConfigureAwait(false)
                ?? throw new EndOfStreamException("the other end closed the connection"));
        }
        finally
        {
            await LeaveLoop();
        }
    }

    /// <summary>
    /// Hands all messages to <paramref name="handle"/>, until it answers false or throws <see cref="InvalidDataException"/>, or
    /// the connection ends. Returns why it ended. It may run on the thread of a <see cref="SocketLoop"/>, so it must not block.
    /// </summary>
    public async Task<string> ReadAllAsync(Func<TReceive, ValueTask<bool>> handle)
    {
        try
        {
            using CancellationTokenRegistration wake = _polled?.WakeAt(_reading.Token) ?? default;
            while (true)
            {
                // Waiting here, and not two calls further down, saves each message two suspended methods.
                for (bool hasInput = _frames.HasInput; _polled is not null && !hasInput; hasInput = _frames.TryFill(_polled))
                {
                    _reading.Token.ThrowIfCancellationRequested();
                    await _polled.WhenReadableAsync().ConfigureAwait(false);
                }

                if (await _frames.ReadAsync(_reading.Token).ConfigureAwait(false) is not { } body)
                {
                    return "the other end closed it";
                }

                if (!await handle(TryReadPlain?.Invoke(body.Span) ?? Parse(body)).ConfigureAwait(false))
                {
                    return "closed normally";
                }
            }
        }
        catch (Exception e) when (e is IOException or InvalidDataException or OperationCanceledException or ObjectDisposedException)
        {
            _isFaulted = e is InvalidDataException || Volatile.Read(ref _abortReason) is not null;
            return Volatile.Read(ref _abortReason) ?? e.Message;
        }
        finally
        {
            await LeaveLoop();
        }
    }

    /// <summary>Ends reading and writing at once; what is queued is dropped.</summary>
    public void Abort(string reason)
    {
        StopReading(reason);
        _sender.Close();
        _life.Cancel();
    }

    /// <summary>Sends what is queued, for a bounded time, then closes.</summary>
    public async ValueTask CloseAsync()
    {
        _sender.Close();
        try
        {
            await _sender.Done.Within(Lanes.Library, FlushTimeout).On(Lanes.Library);
        }
        catch (TimeoutException)
        {
            // The other end does not read; it will see the end of the connection.
        }

        await DisposeAsync().On(Lanes.Library);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Abort("closed by this end");
        await _sender.Done.On(Lanes.Library);
        await _frames.DisposeAsync().ConfigureAwait(false);
    }

    private void StopReading(string reason)
    {
        Interlocked.CompareExchange(ref _abortReason, reason, null);
        _reading.Cancel();
    }

    // What the caller does next may block.
    private static Lanes.Awaiter LeaveLoop() => Lanes.Library.Yield();

    private TReceive Parse(ReadOnlyMemory<byte> body)
    {
        try
        {
            return _parser.ParseFrom(body.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new InvalidDataException($"a frame of {body.Length} bytes holds no {typeof(TReceive).Name}: {e.Message}", e);
        }
    }
}
