using System.Net;
using Cluster.Client;
using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Where else a member may listen: at its port on the other addresses of its node. A member advertises one endpoint, which every
/// release parses. One that is none of its node's addresses was chosen for a network of its own or for NAT, and has no others.
/// </summary>
internal sealed class MemberPaths(LinkAddress member, Func<MembershipSnapshot>? cluster, NameCache names)
{
    private readonly EndPoint? _advertised = LinkAddress.TryParse(member.Endpoint);

    // Stays set, because an operator may take a failed network's address off the node.
    private bool _isAtNodeAddress;

    /// <summary>The other endpoints as the cluster knows them now, in the node's order.</summary>
    public IReadOnlyList<EndPoint> Others()
    {
        if (_advertised is not { } advertised || cluster?.Invoke() is not { } view)
        {
            return [];
        }

        EndPoint[] theirs = [.. NodeAddresses.Of(view, member.Node)];
        if (!_isAtNodeAddress && !Array.Exists(theirs, each => NodeAddresses.IsSameHost(each, advertised, names)))
        {
            return [];
        }

        _isAtNodeAddress = true;
        int port = advertised is DnsEndPoint name ? name.Port : ((IPEndPoint)advertised).Port;
        return
        [
            .. theirs.Select((each, network) => At(each, port, NodeAddresses.Of(view, view.Self).ElementAtOrDefault(network)))
                .Where(each => !IsLoopback(each) || IsLoopback(advertised))
                .Where(each => !NodeAddresses.IsSameHost(each, advertised, names)).Distinct(),
        ];
    }

    private bool IsLoopback(EndPoint endPoint) => Array.Exists(NodeAddresses.Known(endPoint, names), IPAddress.IsLoopback);

    // A link-local address needs this node's interface on that network.
    private static EndPoint At(EndPoint host, int port, EndPoint? own) => (host, own) switch
    {
        (IPEndPoint { Address.IsIPv6LinkLocal: true } remote, IPEndPoint { Address.IsIPv6LinkLocal: true } local) =>
            new IPEndPoint(new IPAddress(remote.Address.GetAddressBytes(), local.Address.ScopeId), port),
        (IPEndPoint remote, _) => new IPEndPoint(remote.Address, port),
        _ => new DnsEndPoint(((DnsEndPoint)host).Host, port),
    };
}
