using System.Net;
using System.Net.Sockets;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Supervision;

/// <summary>The addresses at which the nodes reach each other. A name that does not resolve in time is left out.</summary>
internal static class MemberAddresses
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    public static async Task<(string Node, IPAddress Address)[]> ReadAsync(ICluster cluster, CancellationToken cancellation)
    {
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        (string Node, IPAddress Address)[][] found = await Task.WhenAll(
            now.Nodes.SelectMany(node => node.Addresses.Select(endpoint => ResolveAsync(node.Name, endpoint, cancellation))))
            .ConfigureAwait(false);
        return [.. found.SelectMany(each => each)];
    }

    private static async Task<(string Node, IPAddress Address)[]> ResolveAsync(
        string node, string endpoint, CancellationToken cancellation)
    {
        if (IPEndPoint.TryParse(endpoint, out IPEndPoint? literal))
        {
            return [(node, literal.Address)];
        }

        try
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(endpoint.Split(':')[0], cancellation)
                .WaitAsync(s_timeout, cancellation).ConfigureAwait(false);
            return [.. addresses.Select(address => (node, address))];
        }
        catch (Exception error) when (error is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }
}
