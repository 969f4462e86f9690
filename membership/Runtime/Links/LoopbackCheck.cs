using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Links;

/// <summary>
/// Finds a node whose own host name resolves to loopback while its peers are elsewhere: it listens where none of them reaches
/// it. Debian's installer maps a machine's name to 127.0.1.1 in /etc/hosts.
/// </summary>
/// <param name="resolve">Looks a host name up.</param>
/// <param name="logger">Gets one warning.</param>
internal sealed partial class LoopbackCheck(Func<string, Task<IPAddress[]>> resolve, ILogger logger)
{
    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(10);

    private volatile string? _found;

    /// <summary>What is wrong; null if nothing is, or the lookups have not ended.</summary>
    public string? Found => _found;

    /// <summary>Never fails: a peer whose name does not resolve is reported by its link.</summary>
    /// <param name="own">This node's first address, as configured.</param>
    /// <param name="listening">Everywhere that it listens.</param>
    /// <param name="peers">The other nodes.</param>
    public async Task RunAsync(PeerAddress own, IReadOnlyList<IPEndPoint> listening, IEnumerable<NodePeer> peers)
    {
        if (IPAddress.TryParse(own.Host, out _) || !listening.All(endPoint => IPAddress.IsLoopback(endPoint.Address)))
        {
            return;
        }

        foreach (NodePeer peer in peers.Where(peer => peer.Addresses.Count > 0))
        {
            IPAddress[] addresses = await AddressesOfAsync(peer.Addresses[0].Host).ConfigureAwait(false);
            if (addresses.Length > 0 && !addresses.Any(IPAddress.IsLoopback))
            {
                _found = $"its name {own.Host} resolves to {listening[0].Address} there, but {peer.Name} is at {addresses[0]}";
                LogFound(logger, _found);
                return;
            }
        }
    }

    private async Task<IPAddress[]> AddressesOfAsync(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out IPAddress? literal)
                ? [literal]
                : await resolve(host).WaitAsync(s_lookupTimeout).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }

    [LoggerMessage(
        1057,
        LogLevel.Warning,
        "This node listens on loopback, where its peers can't reach it: {Problem}. "
            + "Map the name to the machine's real address in /etc/hosts, or configure that address, and restart clusterd")]
    private static partial void LogFound(ILogger logger, string problem);
}
