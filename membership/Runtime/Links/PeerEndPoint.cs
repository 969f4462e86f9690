using System.Net;
using System.Net.Sockets;
using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>An address of a node as sockets take it.</summary>
internal static class PeerEndPoint
{
    /// <summary>Where to dial it.</summary>
    public static EndPoint Of(PeerAddress address) =>
        IPAddress.TryParse(address.Host, out IPAddress? ip)
            ? new IPEndPoint(ip, address.Port)
            : new DnsEndPoint(address.Host, address.Port);

    /// <summary>Only an address can be listened at; a name is looked up.</summary>
    /// <exception cref="IOException">The name can't be resolved.</exception>
    public static IPEndPoint ToListenAt(PeerAddress address, NameCache names, bool awaitsLookup = false)
    {
        try
        {
            Task<IPAddress[]> found = names.ResolveAsync(address.Host, awaitsLookup, CancellationToken.None);
            return new IPEndPoint(found.GetAwaiter().GetResult()[0], address.Port);
        }
        catch (SocketException e)
        {
            throw new IOException(
                $"can't listen at {address}: the name can't be resolved: {e.Message}; give an address of this machine", e);
        }
    }
}
