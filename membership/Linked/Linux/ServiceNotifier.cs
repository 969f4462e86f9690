using System.Net.Sockets;
using System.Text;

namespace Cluster.Linux;

/// <summary>The client of sd_notify(3): datagrams of lines to the service manager's Unix socket.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal sealed class ServiceNotifier : IDisposable
{
    public const string AddressVariable = "NOTIFY_SOCKET";

    private readonly UnixDomainSocketEndPoint _manager;
    private readonly Socket _socket;

    private ServiceNotifier(string address, int sendTimeoutMs)
    {
        _manager = new UnixDomainSocketEndPoint(address[0] == '@' ? $"\0{address[1..]}" : address);
        _socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { SendTimeout = sendTimeoutMs };
    }

    /// <summary>The address is a path, or <c>@name</c> for an abstract socket. Returns null if it is null or empty.</summary>
    public static ServiceNotifier? Open(string? address, int sendTimeoutMs) =>
        string.IsNullOrEmpty(address) ? null : new ServiceNotifier(address, sendTimeoutMs);

    /// <summary>Sends a state, such as <c>READY=1</c>, and one line for operators.</summary>
    /// <exception cref="SocketException">The manager did not take it.</exception>
    public void Notify(string state, string status) =>
        _socket.SendTo(Encoding.UTF8.GetBytes($"{state}\nSTATUS={status}"), _manager);

    public void Dispose() => _socket.Dispose();
}
