using System.Net;
using System.Net.Sockets;
using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>Finds out before a start whether this machine has an address yet.</summary>
public static class OwnAddress
{
    /// <summary>What is missing for a node to listen at an address; null for nothing. Blocks during a lookup.</summary>
    /// <param name="address">An IP address, or a name that is resolved as the runtime does it.</param>
    /// <param name="dataDirectory">Holds the last known addresses of names.</param>
    /// <param name="names">The runtime's name cache.</param>
    public static string? Missing(PeerAddress address, string dataDirectory, NameCache names)
    {
        new AddressFile(dataDirectory, names).Load();
        try
        {
            return Missing(PeerEndPoint.ToListenAt(address, names).Address) is null
                ? null
                : Missing(PeerEndPoint.ToListenAt(address, names, awaitsLookup: true).Address);
        }
        catch (IOException)
        {
            return $"the name {address.Host}, which can't be resolved";
        }
    }

    /// <summary>The same for an IP address. Other errors are left to the listener.</summary>
    public static string? Missing(IPAddress address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return null;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode == SocketError.AddressNotAvailable
                ? $"the address {address}, which this machine does not have"
                : null;
        }
    }
}
