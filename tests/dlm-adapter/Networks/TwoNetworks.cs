using System.Net;
using System.Net.NetworkInformation;

namespace Cluster.Locks.Networks.Tests;

/// <summary>The addresses of three nodes on networks 0 and 1, all on the loopback device of this process's namespace.</summary>
/// <param name="addressing">ipv4, ipv6, names, or mixed: IPv6 on the second network.</param>
internal sealed class TwoNetworks(string addressing)
{
    public static readonly int[] Nodes = [1, 2, 3];

    public IEnumerable<string> HostsFile =>
        from node in Nodes from network in Enumerable.Range(0, 2) select $"{Address(node, network)} n{node}-{network}.test";

    private static IPGlobalProperties Sockets => IPGlobalProperties.GetIPGlobalProperties();

    public IPAddress Address(int node, int network) =>
        IPAddress.Parse(IsIPv6(network) ? $"fd80:{network}::{node}" : $"10.80.{network}.{node}");

    public string PeerEndpoint(int node, int network) =>
        addressing == "names" ? $"n{node}-{network}.test:7100" : new IPEndPoint(Address(node, network), 7100).ToString();

    public void Create()
    {
        // Only a new namespace has no device that is up.
        Assert.Equal("", SystemCommand.Run("ip", ["-oneline", "link", "show", "up"]).Trim());
        SystemCommand.Run("ip", ["link", "set", "lo", "up"]);
        SetAddresses(0, arePresent: true);
        SetAddresses(1, arePresent: true);
    }

    /// <summary>Without its addresses a network has no route, as when its device is down.</summary>
    public void SetAddresses(int network, bool arePresent) => SystemCommand.Run(
        "ip",
        ["-batch", "-"],
        string.Concat(Nodes.Select(node => $"addr {(arePresent ? "add" : "del")} {Address(node, network)} dev lo\n")));

    /// <summary>Silently drops those packets of one network that match an expression of nft(8), and no others.</summary>
    public void Drop(int network, string match = "") =>
        Filter($"{(IsIPv6(network) ? $"ip6 daddr fd80:{network}::/64" : $"ip daddr 10.80.{network}.0/24")} {match} drop");

    public static void Heal() => Filter("");

    /// <summary>The listening ports, as a set of nft(8).</summary>
    public static string Ports() =>
        $"{{ {string.Join(", ", Sockets.GetActiveTcpListeners().Select(at => at.Port).Distinct())} }}";

    public bool HasConnections(int network) => Sockets.GetActiveTcpConnections()
        .Any(each => each.State == TcpState.Established && IsOn(each.RemoteEndPoint, network));

    public int Listeners(int network) => Sockets.GetActiveTcpListeners().Count(at => IsOn(at, network));

    private static void Filter(string rule) => SystemCommand.Run(
        "nft",
        ["-f", "-"],
        "add table inet cuts\ndelete table inet cuts\n"
            + $"table inet cuts {{\n chain in {{\n type filter hook input priority 0;\n {rule}\n }}\n}}\n");

    private bool IsOn(IPEndPoint endPoint, int network) => Nodes.Any(node => Address(node, network).Equals(endPoint.Address));

    private bool IsIPv6(int network) => addressing == "ipv6" || (addressing == "mixed" && network == 1);
}
