using System.Net.Sockets;

namespace Cluster.Fencing.Http;

/// <summary>
/// Opens a handler's connections and records how far the last one got. Only the TCP connect has a short limit of its own:
/// a small controller can need many seconds for a TLS handshake.
/// </summary>
internal sealed class ConnectionProgress
{
    /// <summary>How long a TCP connect may take before it is tried again.</summary>
    public static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    private volatile Stage _stage;

    private enum Stage
    {
        Connecting,
        Handshake,
        Ready,
    }

    /// <summary>Whether the server has not accepted the last connection.</summary>
    public bool IsConnecting => _stage == Stage.Connecting;

    /// <summary>Whether it accepted the last connection and has not finished the TLS handshake.</summary>
    public bool IsInHandshake => _stage == Stage.Handshake;

    /// <summary>Makes <paramref name="handler"/> connect through this.</summary>
    public SocketsHttpHandler Watch(SocketsHttpHandler handler)
    {
        handler.ConnectCallback = ConnectAsync;
        handler.PlaintextStreamFilter = (context, _) =>
        {
            _stage = Stage.Ready;
            return ValueTask.FromResult(context.PlaintextStream);
        };
        return handler;
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        _stage = Stage.Connecting;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectLimit);
        Socket? socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, limit.Token).ConfigureAwait(false);
            _stage = Stage.Handshake;
            var stream = new NetworkStream(socket, ownsSocket: true);
            socket = null;
            return stream;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new SocketException((int)SocketError.TimedOut);
        }
        finally
        {
            socket?.Dispose();
        }
    }
}
