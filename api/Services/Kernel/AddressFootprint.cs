using System.Net;
using System.Net.NetworkInformation;
using Cluster.Linux;

namespace Cluster.Api.Cli.Supervision;

/// <summary>
/// An address on any interface and with any netmask; the agents look only where they would have put it. It is never removed,
/// because it may be one that the node needs.
/// </summary>
internal sealed class AddressFootprint(IPAddress address, string? nic) : IFootprint
{
    private const int NoArp = 0x80;

    public string Identity => address.IsIPv6LinkLocal ? $"{address}%{nic}" : address.ToString();

    public static AddressFootprint? Of(IReadOnlyDictionary<string, string> parameters) =>
        string.IsNullOrEmpty(parameters.GetValueOrDefault("network_namespace"))
        && IPAddress.TryParse(parameters.GetValueOrDefault("ip") ?? parameters.GetValueOrDefault("ipv6addr"), out IPAddress? ip)
            ? new AddressFootprint(ip, parameters.GetValueOrDefault("nic")?.Split(':')[0])
            : null;

    public Leftover? Find(int signal) => (
        from link in NetworkInterface.GetAllNetworkInterfaces()
        let name = link.Name.Split(':')[0]
        from found in link.GetIPProperties().UnicastAddresses
        where found.Address.GetAddressBytes().AsSpan().SequenceEqual(address.GetAddressBytes())
        where name == nic || (!address.IsIPv6LinkLocal && IsAnnounced(link, name))
        select new Leftover(
            $"{address} is still on {name}; unless the node needs it, run: "
            + $"ip address delete {address}/{found.PrefixLength} dev {name}")).FirstOrDefault();

    // The servers behind a load balancer with direct routing all keep its address on a loopback, dummy or tunnel interface.
    private static bool IsAnnounced(NetworkInterface link, string name) =>
        link.NetworkInterfaceType != NetworkInterfaceType.Loopback
        && (Convert.ToInt32(BestEffort.ReadText($"/sys/class/net/{name}/flags")?.Trim(), 16) & NoArp) == 0;
}
