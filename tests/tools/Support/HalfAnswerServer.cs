using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Cluster.Tests.Support;

/// <summary>A web server that ends each connection after the first part of an answer, as a daemon does that is killed there.</summary>
public sealed class HalfAnswerServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly byte[] _part;
    private readonly bool _reset;

    /// <param name="part">What is sent, head and all.</param>
    /// <param name="reset">Whether the connection is reset instead of closed.</param>
    public HalfAnswerServer(string part, bool reset = false)
    {
        _part = Encoding.ASCII.GetBytes(part);
        _reset = reset;
        _listener.Start();
        Address = new Uri($"http://{_listener.LocalEndpoint}/");
        _ = ServeAsync();
    }

    /// <summary>Where it listens.</summary>
    public Uri Address { get; }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync()
    {
        while (true)
        {
            try
            {
                using Socket socket = await _listener.AcceptSocketAsync().ConfigureAwait(false);

                // What is left unread would make the end a reset.
                byte[] request = new byte[16 * 1024];
                int read = 0;
                int more;
                do
                {
                    more = await socket.ReceiveAsync(request.AsMemory(read)).ConfigureAwait(false);
                    read += more;
                }
                while (more > 0 && !Encoding.ASCII.GetString(request, 0, read).EndsWith("\r\n\r\n", StringComparison.Ordinal));

                await socket.SendAsync(_part).ConfigureAwait(false);
                if (_reset)
                {
                    socket.LingerState = new LingerOption(enable: true, seconds: 0);
                }
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }
}
