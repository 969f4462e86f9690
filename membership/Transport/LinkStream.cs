using System.Net.Sockets;
using Cluster.Transport.Polling;

namespace Cluster.Transport;

/// <summary>
/// The stream of an accepted socket. One that <paramref name="blocks"/> does everything on the thread that calls, which waits in the
/// kernel, also where the call is asynchronous: the framework's own ways would have another thread wait for the socket, and wake
/// two others with every frame from then on.
/// </summary>
internal sealed class LinkStream(Socket socket, bool blocks) : NetworkStream(socket, ownsSocket: true)
{
    /// <summary>May be cleared between two calls, but never set again.</summary>
    public bool Blocks { get; set; } = blocks;

    /// <summary>The same socket on a shared loop, which then does all the waiting. Only asynchronous calls work.</summary>
    public LoopStream? Shared { get; set; }

    /// <summary>Null: a read that blocks sleeps at once.</summary>
    public BriefPolling? Polling { get; init; }

    /// <inheritdoc cref="LinkOptions.DefersAcks"/>
    public bool DefersAcks { get; init; }

    /// <inheritdoc/>
    /// <remarks>SslStream reads zero bytes before each record. Waiting there too would double the system calls.</remarks>
    public override int Read(Span<byte> buffer) => buffer.IsEmpty ? 0 : Receive(buffer, SocketFlags.None);

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        Shared is not null ? ReadSharedAsync(Shared, buffer, cancellationToken)
        : Blocks ? ReceiveOrEnd(buffer, SocketFlags.None, cancellationToken)
        : base.ReadAsync(buffer, cancellationToken);

    /// <inheritdoc/>
    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (!Blocks)
        {
            return Shared is not null ? Shared.WriteAsync(buffer, cancellationToken) : base.WriteAsync(buffer, cancellationToken);
        }

        using CancellationTokenRegistration end = EndAt(cancellationToken);
        base.Write(buffer.ToArray(), 0, buffer.Length);
        cancellationToken.ThrowIfCancellationRequested();
        return ValueTask.CompletedTask;
    }

    /// <summary>Reads without taking.</summary>
    public ValueTask<int> PeekAsync(Memory<byte> buffer, CancellationToken cancellation) =>
        Shared is not null ? Shared.ReceiveAsync(buffer, SocketFlags.Peek, cancellation)
        : Blocks ? ReceiveOrEnd(buffer, SocketFlags.Peek, cancellation)
        : Socket.ReceiveAsync(buffer, SocketFlags.Peek, cancellation);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Shared?.Dispose();
        }

        base.Dispose(disposing);
    }

    private ValueTask<int> ReadSharedAsync(LoopStream shared, Memory<byte> buffer, CancellationToken cancellation)
    {
        if (buffer.IsEmpty)
        {
            return default; // SslStream's read before each record
        }

        if (DefersAcks)
        {
            LinkSocket.DeferAcks(Socket);
        }

        return shared.ReadAsync(buffer, cancellation);
    }

    private ValueTask<int> ReceiveOrEnd(Memory<byte> buffer, SocketFlags flags, CancellationToken cancellation)
    {
        using CancellationTokenRegistration end = EndAt(cancellation);
        int read = Receive(buffer.Span, flags);
        cancellation.ThrowIfCancellationRequested();
        return ValueTask.FromResult(read);
    }

    private int Receive(Span<byte> buffer, SocketFlags flags)
    {
        try
        {
            if (DefersAcks)
            {
                LinkSocket.DeferAcks(Socket);
            }

            if (Polling is null)
            {
                Socket.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);
            }
            else
            {
                Polling.WaitUntilReadable(Socket);
            }

            return Socket.Receive(buffer, flags);
        }
        catch (SocketException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>A call under way returns when the socket is shut down; nothing else would end it.</summary>
    private CancellationTokenRegistration EndAt(CancellationToken cancellation) =>
        cancellation.Register(static socket => LinkSocket.ShutDown((Socket)socket!), Socket);
}
