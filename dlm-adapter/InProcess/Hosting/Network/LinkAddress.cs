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
