using System.IO.Compression;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Fencing.Http;

/// <summary>
/// The agents' HTTP client. It follows no redirect, uses no proxy and no cookies, bounds what it reads, and records how far its
/// last connection got. Only the TCP connect has a short limit of its own: a small controller can need many seconds for a TLS
/// handshake. The caller's token ends everything else.
/// </summary>
internal sealed class BoundedHttpClient : IDisposable
{
    /// <summary>How long a TCP connect may take before it is tried again.</summary>
    public static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    private readonly HttpClient _client;
    private volatile Stage _stage;

    /// <param name="handler">Has the caller's rules of trust and its limit for headers. The client owns it.</param>
    /// <param name="address">The base of relative paths.</param>
    public BoundedHttpClient(SocketsHttpHandler handler, Uri? address = null)
    {
        handler.AllowAutoRedirect = false;
        handler.AutomaticDecompression = DecompressionMethods.None;
        handler.UseProxy = false;
        handler.UseCookies = false;
        handler.ConnectCallback = ConnectAsync;
        handler.PlaintextStreamFilter = (context, _) =>
        {
            _stage = Stage.Ready;
            return ValueTask.FromResult(context.PlaintextStream);
        };
        _client = new HttpClient(handler) { BaseAddress = address, Timeout = Timeout.InfiniteTimeSpan };
    }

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

    /// <summary>Reads a body; null if it has more than <paramref name="maxBytes"/>, counted after unpacking.</summary>
    public static Task<ArraySegment<byte>?> ReadAsync(
        HttpContent content, int maxBytes, bool unpacksGzip, CancellationToken cancellation) =>
        ReadAsync(content, maxBytes, unpacksGzip, firstLineOnly: false, cancellation);

    /// <summary>The same for a stream of lines, which need not end.</summary>
    public static async Task<ArraySegment<byte>?> ReadAsync(
        HttpContent content, int maxBytes, bool unpacksGzip, bool firstLineOnly, CancellationToken cancellation)
    {
        var stream = await content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        if (unpacksGzip && content.Headers.ContentEncoding.Contains("gzip", StringComparer.OrdinalIgnoreCase))
        {
            stream = new GZipStream(stream, CompressionMode.Decompress);
        }

        await using (stream.ConfigureAwait(false))
        {
            using var body = new MemoryStream();
            var piece = new byte[16 * 1024];
            for (int read; (read = await stream.ReadAsync(piece, cancellation).ConfigureAwait(false)) > 0;)
            {
                if (body.Length + read > maxBytes)
                {
                    return null;
                }

                var lineEnd = firstLineOnly ? Array.IndexOf(piece, (byte)'\n', 0, read) : -1;
                body.Write(piece, 0, lineEnd < 0 ? read : lineEnd);
                if (lineEnd >= 0)
                {
                    break;
                }
            }

            return new ArraySegment<byte>(body.GetBuffer(), 0, (int)body.Length);
        }
    }

    /// <summary>Returns once the headers have arrived. Read the body only with <c>ReadAsync</c>.</summary>
    public Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation) =>
        _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);

    public void Dispose() => _client.Dispose();

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        _stage = Stage.Connecting;
        var addresses = await AgentNames.ResolveAsync(context.DnsEndPoint.Host, cancellation).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ConnectLimit);
        Socket? socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, context.DnsEndPoint.Port, limit.Token).ConfigureAwait(false);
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
