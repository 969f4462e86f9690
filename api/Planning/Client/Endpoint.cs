using System.Net.Sockets;

namespace Cluster.Api.Cli.Http;

/// <summary>Where the daemon is reached: a URL, or <c>unix:PATH</c>.</summary>
internal sealed record Endpoint(string Text, Uri BaseAddress, string? SocketPath)
{
    public const string Variable = "CLUSTER_ENDPOINT";
    public const string Default = "unix:/run/cluster/api.sock";

    /// <summary>Whether it is on this machine, or seems so through a tunnel.</summary>
    public bool IsLocal => SocketPath is not null || BaseAddress.IsLoopback;

    /// <exception cref="CliException">It is neither.</exception>
    public static Endpoint Parse(string text)
    {
        if (text.StartsWith("unix:", StringComparison.Ordinal))
        {
            string path = text["unix:".Length..];
            return path.Length > 0
                ? new Endpoint(text, new Uri("http://localhost"), Path.GetFullPath(path.StartsWith("//", StringComparison.Ordinal) ? path[1..] : path))
                : throw new CliException(ExitCode.Usage, "The endpoint 'unix:' names no socket. Write unix:PATH.");
        }

        return Uri.TryCreate(text, UriKind.Absolute, out Uri? uri) && (uri.Scheme == Uri.UriSchemeHttp || uri.Scheme == Uri.UriSchemeHttps)
            ? new Endpoint(text, uri, null)
            : throw new CliException(
                ExitCode.Usage, $"'{text}' is not a valid endpoint. Use a URL (http://127.0.0.1:7201) or a Unix socket (unix:/run/cluster/api.sock).");
    }

    /// <summary>For a connection and its TLS handshake.</summary>
    public static TimeSpan ConnectTimeout { get; } = TimeSpan.FromSeconds(5);

    public HttpMessageHandler Handler(Access access)
    {
        var handler = new SocketsHttpHandler { ConnectTimeout = ConnectTimeout, AllowAutoRedirect = false, UseProxy = false, SslOptions = access.Tls() };
        if (SocketPath is { } path)
        {
            handler.ConnectCallback = async (_, cancellation) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                try
                {
                    await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation).ConfigureAwait(false);
                    return new NetworkStream(socket, ownsSocket: true);
                }
                catch
                {
                    socket.Dispose();
                    throw;
                }
            };
        }

        // Releases before 0.9.0 ignored the path, so scripts may name one of the daemon's own.
        string prefix = BaseAddress.AbsolutePath.TrimEnd('/');
        bool isPrefix = prefix.Length > 0 && prefix.Split('/')[1] is not ("v1" or "metrics" or "healthz");
        return isPrefix ? new PathPrefixHandler(prefix, handler) : handler;
    }
}
