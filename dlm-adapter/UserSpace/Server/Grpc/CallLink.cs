using System.Threading.Channels;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// A gRPC call as a session's connection. The session uses <see cref="IClientLink"/>, and the call's handler the other members.
/// Either side may end first.
/// </summary>
/// <param name="budget">Bounds what waits for a client that does not read.</param>
internal sealed class CallLink(QueueBudget budget) : IClientLink
{
    // What the objects of a queued message take beyond its encoding.
    private const int OverheadBytes = 200;
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    // Short, so that HTTP/2's flow control holds back a client that sends faster than it is served.
    private readonly Channel<ClientMessage> _incoming = Channel.CreateBounded<ClientMessage>(2);
    private readonly Channel<(ServerMessage Message, int Bytes)> _outgoing = Channel.CreateUnbounded<(ServerMessage, int)>();
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _aborted = new();
    private volatile bool _isLeaving;
    private volatile bool _isFaulted;
    private volatile ClientMessage? _last;
    private string? _cutOff;
    private long _queuedBytes;

    public bool IsFaulted => _isFaulted;

    /// <summary>Whether <see cref="SayGoodbye"/> was called.</summary>
    public bool IsLeaving => _isLeaving;

    /// <summary>Signalled when the session does not wait any longer for its messages to be delivered.</summary>
    public CancellationToken Aborted => _aborted.Token;

    /// <summary>Passes on a message of the client; it is dropped if the session has stopped reading.</summary>
    public async ValueTask PostAsync(ClientMessage message, CancellationToken cancellation)
    {
        while (!_incoming.Writer.TryWrite(message))
        {
            if (!await _incoming.Writer.WaitToWriteAsync(cancellation).ConfigureAwait(false))
            {
                return;
            }
        }
    }

    /// <summary>Ends the client's messages with a goodbye, and before that with <paramref name="last"/>.</summary>
    public void SayGoodbye(ClientMessage? last = null)
    {
        _last = last ?? _last;
        _isLeaving = true;
        StopReceiving();
    }

    /// <summary>The client has broken the protocol: none of its messages is handled any more.</summary>
    public void Fault(string reason)
    {
        _isFaulted = true;
        CutOff(reason);
    }

    /// <summary>The next message for the client; null when the session has closed the link.</summary>
    public async ValueTask<ServerMessage?> NextAsync(CancellationToken cancellation)
    {
        while (await _outgoing.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false))
        {
            if (Dequeue() is { } message)
            {
                return message;
            }
        }

        return null;
    }

    /// <summary>The call is over. Unless the client has said goodbye, that is a hang-up.</summary>
    public void Finish()
    {
        StopReceiving();
        _outgoing.Writer.TryComplete();
        while (Dequeue() is not null)
        {
            // Returns its bytes to the budget.
        }

        _finished.TrySetResult();
    }

    public bool TrySend(ServerMessage message)
    {
        long queued = Volatile.Read(ref _queuedBytes);
        int bytes = message.CalculateSize() + OverheadBytes;
        if (!budget.Allows(queued + bytes))
        {
            Fault($"the other end does not read: {queued} bytes wait for it, which is the limit");
        }

        return Volatile.Read(ref _cutOff) is null && TryQueue(message, bytes);
    }

    public void SendLast(ServerMessage message) => TryQueue(message, message.CalculateSize() + OverheadBytes);

    public async Task<ClientMessage> ReceiveAsync(CancellationToken cancellation) =>
        await ReadAsync(cancellation).ConfigureAwait(false) ?? throw new EndOfStreamException(EndReason());

    public async Task<string> ReadAllAsync(Func<ClientMessage, ValueTask<bool>> handle)
    {
        try
        {
            while (await ReadAsync(CancellationToken.None).ConfigureAwait(false) is { } message)
            {
                if (!await handle(message).ConfigureAwait(false))
                {
                    return "closed normally";
                }
            }

            if (_isLeaving)
            {
                if (_last is { } last)
                {
                    await handle(last).ConfigureAwait(false);
                }

                await handle(new ClientMessage { Goodbye = new Goodbye() }).ConfigureAwait(false);
            }
        }
        catch (InvalidDataException e)
        {
            Fault(e.Message);
        }
        finally
        {
            StopReceiving();
        }

        return EndReason();
    }

    public void StopReceiving() => _incoming.Writer.TryComplete();

    public void Abort(string reason)
    {
        CutOff(reason);
        _outgoing.Writer.TryComplete();
        _aborted.Cancel();
    }

    public async ValueTask CloseAsync()
    {
        _outgoing.Writer.TryComplete();
        await _finished.Task.WaitAsync(FlushTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DisposeAsync().ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        Abort("closed by this end");
        return ValueTask.CompletedTask;
    }

    private string EndReason() => Volatile.Read(ref _cutOff) ?? "the client ended the call";

    private void CutOff(string reason)
    {
        Interlocked.CompareExchange(ref _cutOff, reason, null);
        StopReceiving();
    }

    private async ValueTask<ClientMessage?> ReadAsync(CancellationToken cancellation) =>
        await _incoming.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false)
        && Volatile.Read(ref _cutOff) is null
        && _incoming.Reader.TryRead(out ClientMessage? message)
            ? message
            : null;

    private bool TryQueue(ServerMessage message, int bytes)
    {
        Count(bytes);
        if (_outgoing.Writer.TryWrite((message, bytes)))
        {
            return true;
        }

        Count(-bytes);
        return false;
    }

    private ServerMessage? Dequeue()
    {
        if (!_outgoing.Reader.TryRead(out (ServerMessage Message, int Bytes) queued))
        {
            return null;
        }

        Count(-queued.Bytes);
        return queued.Message;
    }

    private void Count(int bytes)
    {
        Interlocked.Add(ref _queuedBytes, bytes);
        budget.Add(bytes);
    }
}
