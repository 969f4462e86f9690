using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Api.Cli.Supervision;

/// <summary>Which of this node's interfaces have a carrier. All services share one reading.</summary>
internal sealed class NetworkLinks(Func<NetworkLinks.Link[]> read)
{
    private static readonly TimeSpan s_readingLife = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();

    // systemd-networkd and NetworkManager take the addresses from an interface that loses its carrier.
    private readonly ConcurrentDictionary<IPAddress, string> _lastFoundOn = new();
    private Link[] _links = [];
    private MonotonicTime _expiresAt = MonotonicTime.DistantPast;

    public NetworkLinks()
        : this(() => Array.ConvertAll(NetworkInterface.GetAllNetworkInterfaces(), LinkOf))
    {
    }

    /// <returns>Null if there is no such interface.</returns>
    public bool? HasCarrier(string name) => Array.Find(Read(), link => link.Name == name)?.IsUp;

    /// <summary>
    /// Asks the interface that has the address, or else one of the smallest network that contains it, or else the last that did.
    /// </summary>
    /// <returns>Null if there is no such interface.</returns>
    public bool? HasCarrier(IPAddress address)
    {
        string? found = (
            from link in Read()
            from own in link.Addresses
            where SharePrefix(own.Address.GetAddressBytes(), address.GetAddressBytes(), own.Bits)
            let parent = link.Name.Split(':')[0]
            let name = HasCarrier(parent) is null ? link.Name : parent
            orderby own.Address.Equals(address) descending, own.Bits descending, HasCarrier(name) descending
            select name).FirstOrDefault();
        if (found is not null)
        {
            _lastFoundOn[address] = found;
        }

        return _lastFoundOn.TryGetValue(address, out string? last) ? HasCarrier(last) : null;
    }

    private static bool SharePrefix(byte[] one, byte[] other, int bits) => one.Length == other.Length
        && Enumerable.Range(0, bits).All(bit => ((one[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8))) == 0);

    // Some virtual interfaces have no notion of a carrier.
    private static Link LinkOf(NetworkInterface link) => new(
        link.Name,
        link.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown,
        link.NetworkInterfaceType == NetworkInterfaceType.Loopback
            ? []
            : [.. link.GetIPProperties().UnicastAddresses.Select(own => (own.Address, own.PrefixLength))]);

    private Link[] Read()
    {
        lock (_gate)
        {
            if (BootTime.Now >= _expiresAt)
            {
                _links = read();
                _expiresAt = BootTime.Now + s_readingLife;
            }

            return _links;
        }
    }

    internal sealed record Link(string Name, bool IsUp, (IPAddress Address, int Bits)[] Addresses);
}
