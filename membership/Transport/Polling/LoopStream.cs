using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Transport.Polling;

/// <summary>
/// A socket of a <see cref="SocketLoop"/>, which it owns. A read that had to wait goes on on the loop's thread. For one reader
/// and one writer at a time, both asynchronous.
/// </summary>
public sealed class LoopStream : Stream
{
    private readonly Socket _socket;
    private readonly SafeHandle _handle;
    private readonly ReadSignal _readable = new();
    private volatile bool _isHungUp;
    private bool _hasMore;
    private bool _awaitsRound;

    internal LoopStream(SocketLoop loop, Socket socket, long key)
    {
        (Loop, _socket, _handle, Key) = (loop, socket, socket.SafeHandle, key);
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

    /// <summary>False for a local client: polling for that would compete with it for a CPU.</summary>
    internal bool IsLink { get; set; }

    /// <summary>While set, reads go on on the pool: a TLS handshake computes for too long to run on the loop.</summary>
    internal bool UsesPool { get; set; }

    /// <summary>Set by a reader that has awaited <see cref="WhenReadableAsync"/>: the next read tries at once.</summary>
    internal bool HasWaited { get; set; }

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        bool hasWaited = HasWaited;
        HasWaited = false;
        return hasWaited && TryReceive(buffer.Span, SocketFlags.None) is { } read
            ? new ValueTask<int>(read)
            : ReceiveAsync(buffer, SocketFlags.None, cancellationToken);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    internal async ValueTask<int> ReceiveAsync(Memory<byte> buffer, SocketFlags flags, CancellationToken cancellationToken)
    {
        using CancellationTokenRegistration wake = WakeAt(cancellationToken);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await WhenReadableAsync().ConfigureAwait(false);
            if (TryReceive(buffer.Span, flags) is { } read)
            {
                return read;
            }
        }
    }

    /// <summary>Has a cancellation end <see cref="WhenReadableAsync"/>, without an exception.</summary>
    public CancellationTokenRegistration WakeAt(CancellationToken cancellation) =>
        cancellation.UnsafeRegister(static signal => ((ReadSignal)signal!).Set(runsWaiter: false), _readable);

    /// <summary>Waits until something may have arrived. <see cref="FrameConnection.TryFill"/> must follow.</summary>
    public ValueTask WhenReadableAsync()
    {
        // A peer that sends without a pause must not keep the loop from the others.
        if (_hasMore && Loop.TryWakeAgain(this))
        {
            (_hasMore, _awaitsRound) = (false, true);
        }

        return _hasMore ? _readable.YieldAsync() : _readable.WaitAsync();
    }

    /// <summary>
    /// Whether a read would now begin to wait off the loop's thread. Data could then arrive before all of its callers await it,
    /// and those would continue on the thread pool.
    /// </summary>
    internal bool WouldWaitOffLoop => !Loop.IsInReader && !_hasMore && !_socket.Poll(0, SelectMode.SelectRead);

    /// <summary>Null when nothing has arrived; 0 at the end.</summary>
    internal unsafe int? TryReceive(Span<byte> buffer, SocketFlags flags)
    {
        // Read before receiving: the end of the stream is reported once, perhaps together with the last data.
        bool wasHungUp = _isHungUp;
        bool peeks = flags == SocketFlags.Peek;
        int? read;
        fixed (byte* start = buffer)
        {
            read = Outcome(Libc.recv(_handle, start, (nuint)buffer.Length, Libc.MSG_DONTWAIT | (peeks ? Libc.MSG_PEEK : 0)));
        }

        // A short read has emptied the socket, so no second call is needed to learn that.
        _hasMore = read is not null && (wasHungUp || read == 0 || read == buffer.Length || peeks);
        return read;
    }

    /// <inheritdoc/>
    public override unsafe ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int sent;
        fixed (byte* start = buffer.Span)
        {
            sent = (int)Libc.sendto(_handle, start, (nuint)buffer.Length, Libc.MSG_DONTWAIT | Libc.MSG_NOSIGNAL, null, 0);
        }

        // After an error the framework's attempt fails too, and reports it.
        return sent == buffer.Length ? default : WriteRestAsync(buffer[Math.Max(sent, 0)..], cancellationToken);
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

    private static int? Outcome(nint result) => result >= 0 ? (int)result
        : Marshal.GetLastPInvokeError() == Libc.EAGAIN ? null
        : throw Failure(new SocketException());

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
