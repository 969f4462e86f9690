using System.Net;
using System.Net.NetworkInformation;
using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Api.Cli.Supervision;

/// <summary>Which of this node's interfaces have a carrier. All services share one reading.</summary>
internal sealed class NetworkLinks
{
    private static readonly TimeSpan s_readingLife = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private NetworkInterface[] _links = [];
    private MonotonicTime _expiresAt = MonotonicTime.DistantPast;

    /// <returns>Null if there is no such interface.</returns>
    public bool? HasCarrier(string name) => Array.Find(Read(), link => link.Name == name) is { } found ? IsUp(found) : null;

    /// <summary>Asks the interface that has the address, or else one of the smallest network that contains it.</summary>
    /// <returns>Null if there is no such interface.</returns>
    public bool? HasCarrier(IPAddress address) => (
        from link in Read()
        where link.NetworkInterfaceType != NetworkInterfaceType.Loopback
        from own in link.GetIPProperties().UnicastAddresses
        where SharePrefix(own.Address.GetAddressBytes(), address.GetAddressBytes(), own.PrefixLength)
        let isUp = HasCarrier(link.Name.Split(':')[0]) ?? IsUp(link)
        orderby own.Address.Equals(address) descending, own.PrefixLength descending, isUp descending
        select (bool?)isUp).FirstOrDefault();

    private static bool SharePrefix(byte[] one, byte[] other, int bits) => one.Length == other.Length
        && Enumerable.Range(0, bits).All(bit => ((one[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8))) == 0);

    // Some virtual interfaces have no notion of a carrier.
    private static bool IsUp(NetworkInterface link) =>
        link.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown;

    private NetworkInterface[] Read()
    {
        lock (_gate)
        {
            if (BootTime.Now >= _expiresAt)
            {
                _links = NetworkInterface.GetAllNetworkInterfaces();
                _expiresAt = BootTime.Now + s_readingLife;
            }

            return _links;
        }
    }
}
