using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Cluster.Transport.Polling;

/// <summary>
/// A socket of a <see cref="SocketLoop"/>, which it owns. A read that had to wait goes on on the loop's thread. For one reader
/// and one writer at a time, both asynchronous.
/// </summary>
public sealed class LoopStream : Stream
{
    private readonly Socket _socket;
    private readonly ReadSignal _readable = new();
    private volatile bool _isHungUp;
    private bool _hasMore;
    private bool _awaitsRound;

    internal LoopStream(SocketLoop loop, Socket socket, long key)
    {
        (Loop, _socket, Key) = (loop, socket, key);
        socket.Blocking = false;
    }

    /// <summary>The loop that runs its reader.</summary>
    public SocketLoop Loop { get; }

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    internal long Key { get; }

    /// <summary>While set, reads go on on the pool: a TLS handshake computes for too long to run on the loop.</summary>
    internal bool UsesPool { get; set; }

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        ReceiveAsync(buffer, SocketFlags.None, cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<int> ReceiveAsync(Memory<byte> buffer, SocketFlags flags, CancellationToken cancellationToken)
    {
        // A peer that sends without a pause must not keep the loop from the others.
        if (_hasMore && Loop.TryWakeAgain(this))
        {
            (_hasMore, _awaitsRound) = (false, true);
        }
        else if (_hasMore)
        {
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }

        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!_hasMore)
            {
                using (cancellationToken.UnsafeRegister(static signal => ((ReadSignal)signal!).Set(runsWaiter: false), _readable))
                {
                    await _readable.WaitAsync().ConfigureAwait(false);
                }
            }

            // Read before receiving: the end of the stream is reported once, perhaps together with the last data.
            bool wasHungUp = _isHungUp;
            int read = _socket.Receive(buffer.Span, flags, out SocketError error);

            // A short read has emptied the socket, so no second call is needed to learn that.
            _hasMore = error != SocketError.WouldBlock && (wasHungUp || read == buffer.Length || flags == SocketFlags.Peek);
            if (error != SocketError.WouldBlock)
            {
                return error == SocketError.Success ? read : throw Failure(new SocketException((int)error));
            }
        }
    }

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int sent = _socket.Send(buffer.Span, SocketFlags.None, out SocketError error);
        return error is not (SocketError.Success or SocketError.WouldBlock)
            ? ValueTask.FromException(Failure(new SocketException((int)error)))
            : sent == buffer.Length ? default : WriteRestAsync(buffer[sent..], cancellationToken);
    }

    /// <inheritdoc/>
    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    internal void Arrived(bool isHangUp)
    {
        if (isHangUp)
        {
            _isHungUp = true;
        }

        if (!_awaitsRound)
        {
            Resume();
        }
    }

    internal void Resume()
    {
        _awaitsRound = false;
        _readable.Set(runsWaiter: !UsesPool);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Loop.Remove(Key, _socket);
            LinkSocket.ShutDown(_socket); // The peer sees the end even if a forked child shares the socket.
            _socket.Dispose();
            _readable.Set(runsWaiter: false);
        }

        base.Dispose(disposing);
    }

    private static IOException Failure(SocketException cause) => new(cause.Message, cause);

    // The peer reads slowly, which is rare: the framework does the waiting.
    private async ValueTask WriteRestAsync(ReadOnlyMemory<byte> rest, CancellationToken cancellation)
    {
        try
        {
            while (!rest.IsEmpty)
            {
                rest = rest[await _socket.SendAsync(rest, SocketFlags.None, cancellation).ConfigureAwait(false)..];
            }
        }
        catch (SocketException e)
        {
            throw Failure(e);
        }
    }
}
