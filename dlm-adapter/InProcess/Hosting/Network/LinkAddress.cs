using System.Globalization;
using System.Net;
using Cluster.Consensus;

namespace Cluster.Locks.Hosting;

/// <summary>
/// A process to link to: the node it must be on and where it listens, as <c>address:port</c> or <c>name:port</c>.
/// <c>Key</c> is the fingerprint of its key, or null where the plain protocol applies.
/// </summary>
internal readonly record struct LinkAddress(NodeId Node, string Endpoint, string? Key = null)
{
    /// <exception cref="FormatException">It is no endpoint.</exception>
    public EndPoint ToEndPoint() =>
        TryParse(Endpoint) ?? throw new FormatException($"'{Endpoint}' is not an endpoint: use address:port or name:port");

    /// <summary>
    /// The address as this node must call it. The scope of a link-local address numbers an interface of the node that advertised
    /// it, so it is replaced by that of this process's own link-local address, if it has one.
    /// </summary>
    public LinkAddress Within(long ownScope) =>
        ownScope != 0 && TryParse(Endpoint) is IPEndPoint { Address.IsIPv6LinkLocal: true } remote
            ? this with { Endpoint = $"[{new IPAddress(remote.Address.GetAddressBytes(), ownScope)}]:{remote.Port}" }
            : this;

    /// <summary>The interface of a link-local endpoint, else 0.</summary>
    public static long ScopeOf(string endpoint) =>
        TryParse(endpoint) is IPEndPoint { Address.IsIPv6LinkLocal: true } local ? local.Address.ScopeId : 0;

    /// <summary>Null when it is no endpoint.</summary>
    public static EndPoint? TryParse(string endpoint)
    {
        if (IPEndPoint.TryParse(endpoint, out IPEndPoint? address) && address.Port != 0)
        {
            return address;
        }

        int colon = endpoint.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(endpoint[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? new DnsEndPoint(endpoint[..colon], port)
            : null;
    }
}
