using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// An address on any interface and with any netmask; the agents look only where they would have put it. It is never removed,
/// because it may be one that the node needs.
/// </summary>
internal sealed class AddressFootprint(IPAddress address, string? nic) : IFootprint
{
    public string Identity => address.IsIPv6LinkLocal ? $"{address}%{nic}" : address.ToString();

    public static AddressFootprint? Of(IReadOnlyDictionary<string, string> parameters)
    {
        string? text = parameters.GetValueOrDefault("ip") ?? parameters.GetValueOrDefault("ipv6addr")?.Split('/')[0];
        string? nic = parameters.GetValueOrDefault("nic") is { Length: > 0 } given ? given.Split(':')[0] : null;
        bool isElsewhere = !string.IsNullOrEmpty(parameters.GetValueOrDefault("network_namespace"));
        return !isElsewhere && IPAddress.TryParse(text, out IPAddress? ip)
            ? new AddressFootprint(new IPAddress(ip.GetAddressBytes()), nic)
            : null;
    }

    public Leftover? Find(int signal) => PlacesIn(LocalLinks.Read())
        .Select(place => new Leftover(
            $"{address} is still on {place.Link.Name}; unless the node needs it, run: "
            + $"ip address delete {address}/{place.Bits} dev {place.Link.Name}"))
        .FirstOrDefault();

    /// <summary>Where the address is, if a start can have put it there.</summary>
    /// <param name="netmask">The resource's, if it has one.</param>
    public (string Link, int Bits)? Locate(string? netmask)
    {
        NetworkLinks.Link[] links = LocalLinks.Read();
        bool hasHome = links.Any(IsHome);
        bool hasLength = int.TryParse(netmask, CultureInfo.InvariantCulture, out int length);

        // An interface without a carrier may have lost the address that made it the home.
        return PlacesIn(links)
            .Where(place => nic is null ? IsHome(place.Link) || !hasHome || !place.Link.IsUp : place.Link.Name == nic)
            .Where(place => !hasLength || place.Bits == length)
            .OrderByDescending(place => IsHome(place.Link))
            .Select(place => ((string, int)?)(place.Link.Name, place.Bits))
            .FirstOrDefault();
    }

    /// <summary>
    /// With the first IPv4 address of a network, the kernel removes all later ones from that interface, unless it is set to
    /// promote the next. The setting stays, because another service may be stopping too.
    /// </summary>
    public void SpareNeighbours()
    {
        foreach ((NetworkLinks.Link link, int bits) in PlacesIn(LocalLinks.Read()))
        {
            if (address.AddressFamily == AddressFamily.InterNetwork
                && Array.FindAll(link.Addresses, own => own.Bits == bits && NetworkLinks.Contains(own, address))
                    is [var first, _, ..]
                && first.Address.Equals(address))
            {
                BestEffort.Change(() => File.WriteAllText($"/proc/sys/net/ipv4/conf/{link.Name}/promote_secondaries", "1"));
            }
        }
    }

    // The servers behind a load balancer with direct routing all keep its address on a loopback, dummy or tunnel interface.
    private IEnumerable<(NetworkLinks.Link Link, int Bits)> PlacesIn(NetworkLinks.Link[] links) =>
        from link in links
        from own in link.Addresses
        where own.Address.Equals(address)
        where link.Name == nic || (!address.IsIPv6LinkLocal && (link is { IsLoopback: false, LacksArp: false } || IsHome(link)))
        select (link, own.Bits);

    /// <summary>Whether an interface is in the address's network by another address, so that an agent would choose it.</summary>
    private bool IsHome(NetworkLinks.Link link) =>
        !link.IsLoopback && link.Addresses.Any(own => !own.Address.Equals(address) && NetworkLinks.Contains(own, address));
}
