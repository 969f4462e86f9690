using System.Net;
using System.Net.Sockets;
using Cluster.Api.Server.Configuration;
using Cluster.Transport;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// The sockets on which the API listens. They can be taken long before the web server is there: who connects meanwhile waits for it.
/// </summary>
internal sealed class ListenSockets : IDisposable
{
    /// <summary>
    /// What the kernel holds for a reader that does not read, and of what it sends meanwhile: connections inherit both. Left alone they would grow to megabytes for each (tcp_wmem,
    /// tcp_rmem, tcp(7)).
    /// </summary>
    private const int SendBufferBytes = 64 * 1024;

    /// <inheritdoc cref="SendBufferBytes"/>
    private const int ReceiveBufferBytes = 16 * 1024;

    private readonly ApiConfiguration _api;
    private readonly Socket _unix;
    private volatile Socket? _tcp;
    private volatile string? _tcpTrouble;

    private ListenSockets(ApiConfiguration api, Socket unix) => (_api, _unix) = (api, unix);

    /// <summary>Why the TCP address is not taken; null once it is.</summary>
    public string? TcpTrouble => _tcpTrouble;

    /// <summary>Takes the Unix socket, and the TCP address if it can be had.</summary>
    /// <exception cref="IOException">The Unix socket can't be had.</exception>
    public static ListenSockets Open(ApiConfiguration api)
    {
        SocketFileAt(api.Socket).Prepare();
        var sockets = new ListenSockets(api, Listen(new UnixDomainSocketEndPoint(api.Socket), "Set api.socket to another path"));
        sockets.TryTakeTcp();
        return sockets;
    }

    /// <summary>To be called only while the address is not taken. Blocks during a lookup.</summary>
    public bool TryTakeTcp()
    {
        try
        {
            _tcp = Listen(AddressOf(_api), "api.listen must be an address of this machine with a free port");
            _tcpTrouble = null;
        }
        catch (IOException error)
        {
            _tcpTrouble = error.Message;
        }

        return _tcp is not null;
    }

    /// <summary>The API's TCP address. Blocks during a lookup.</summary>
    /// <exception cref="IOException">Its name can't be resolved.</exception>
    public static IPEndPoint AddressOf(ApiConfiguration api) =>
        api.ListenName is { } name ? HostText.Resolve(new DnsEndPoint(name, api.Listen.Port)) : api.Listen;

    /// <summary>The file of the API's Unix socket. A user who may write to it may fence nodes.</summary>
    public static SocketFile SocketFileAt(string path) => new(path)
    {
        NotASocketError = $"{path} exists and is not a socket; choose another path or remove it",
        InUseError = $"another process listens on {path}; stop it, or give this node a socket of its own",
        ProbeError = e => $"{path} exists and can't be probed ({e.Message}); choose another path or remove it",
    };

    /// <summary>The socket for an endpoint of the API; the web server closes it when it ends.</summary>
    public Socket At(EndPoint endpoint) => endpoint is UnixDomainSocketEndPoint ? _unix : _tcp!;

    /// <summary>
    /// Binds; the web server listens afterwards. A Unix socket is restricted in between, while nobody can connect to it yet: at no moment
    /// can anybody else get in, whatever the umask.
    /// </summary>
    public static Socket Bind(EndPoint endpoint)
    {
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        if (endpoint is UnixDomainSocketEndPoint)
        {
            SocketFile.Restrict(endpoint.ToString()!);
        }
        else
        {
            socket.SendBufferSize = SendBufferBytes;
            socket.ReceiveBufferSize = ReceiveBufferBytes;
        }

        return socket;
    }

    public void Dispose()
    {
        _tcp?.Dispose();
        _unix.Dispose();
    }

    private static Socket Listen(EndPoint endpoint, string remedy)
    {
        Socket? socket = null;
        try
        {
            socket = Bind(endpoint);
            socket.Listen();
            return socket;
        }
        catch (SocketException error)
        {
            socket?.Dispose();
            throw new IOException($"the API can't listen on {endpoint}: {error.Message}. {remedy}", error);
        }
    }
}
