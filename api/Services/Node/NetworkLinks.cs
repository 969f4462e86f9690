using System.Collections.Concurrent;
using System.Net;
using Cluster.Client;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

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
        : this(LocalLinks.Read)
    {
    }

    /// <summary>Whether an address is in the network of an interface's address.</summary>
    public static bool Contains((IPAddress Address, int Bits) own, IPAddress address) =>
        SharePrefix(own.Address.GetAddressBytes(), address.GetAddressBytes(), own.Bits);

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
            where !link.IsLoopback
            from own in link.Addresses
            where Contains(own, address)
            orderby own.Address.Equals(address) descending, own.Bits descending, link.IsUp descending
            select link.Name).FirstOrDefault();
        if (found is not null)
        {
            _lastFoundOn[address] = found;
        }

        return _lastFoundOn.TryGetValue(address, out string? last) ? HasCarrier(last) : null;
    }

    private static bool SharePrefix(byte[] one, byte[] other, int bits) => one.Length == other.Length
        && Enumerable.Range(0, bits).All(bit => ((one[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8))) == 0);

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

    internal sealed record Link(string Name, bool IsUp, (IPAddress Address, int Bits)[] Addresses)
    {
        public bool IsLoopback { get; init; }

        public bool LacksArp { get; init; }
    }
}
