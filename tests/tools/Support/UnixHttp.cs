using System.Net.Sockets;

namespace Cluster.Tests.Support;

/// <summary>HTTP over a Unix socket.</summary>
public static class UnixHttp
{
    public static HttpClient Client(string path, TimeSpan timeout) =>
        new(Handler(path)) { BaseAddress = new Uri("http://localhost"), Timeout = timeout };

    public static SocketsHttpHandler Handler(string path) => new()
    {
        UseProxy = false,
        ConnectCallback = async (_, cancellation) =>
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        },
    };
}
