using System.Net;
using Cluster.Consensus;
using Cluster.Linux;
using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>Tells one of two nodes that has no quorum whether its own cables are to blame.</summary>
/// <param name="listening">Where this node listens for its peers.</param>
/// <param name="own">Takes the task of a reading, which may wait for the kernel's lock on all links.</param>
internal sealed class CarrierWatch(Func<IReadOnlyList<IPEndPoint>> listening, Action<Task> own)
{
    private const ushort InterNetwork = 2;
    private const ushort InterNetworkV6 = 10;

    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    private Task<bool>? _reading;
    private MonotonicTime _readAt = MonotonicTime.DistantPast;

    /// <summary>
    /// False if no interface with a carrier has any of the addresses. A network manager may have removed an address together with
    /// its carrier. True if that can't be read.
    /// </summary>
    public static unsafe bool HasCarrier(IReadOnlyList<IPAddress> addresses)
    {
        if (addresses.Any(each => IPAddress.IsLoopback(each) || each.Equals(IPAddress.Any) || each.Equals(IPAddress.IPv6Any))
            || Libc.getifaddrs(out nint first) != 0)
        {
            return true;
        }

        byte[][] wanted = [.. addresses.Select(each => each.GetAddressBytes())];
        bool hasCarrier = wanted.Length == 0;
        for (var entry = (Libc.InterfaceAddress*)first; entry is not null; entry = (Libc.InterfaceAddress*)entry->Next)
        {
            byte* socket = (byte*)entry->Address;
            ReadOnlySpan<byte> address = (socket is null ? 0 : *(ushort*)socket) switch
            {
                InterNetwork => new(socket + 4, 4),
                InterNetworkV6 => new(socket + 8, 16),
                _ => default,
            };
            foreach (byte[] each in wanted)
            {
                hasCarrier |= (entry->Flags & Libc.IFF_LOWER_UP) != 0 && address.SequenceEqual(each);
            }
        }

        Libc.freeifaddrs(first);
        return hasCarrier;
    }

    /// <summary>On the node's loop.</summary>
    public void Tick(ClusterNode node, MonotonicTime now)
    {
        bool matters = node.Settings.Quorum.TwoNode && !node.IsQuorate(now);
        if (_reading is { IsCompleted: true } || !matters)
        {
            node.NoteCarrier(!matters || _reading is not { IsCompletedSuccessfully: true, Result: false });
            _reading = null;
        }

        if (matters && _reading is null && now >= _readAt + s_interval)
        {
            _readAt = now;
            own(_reading = Task.Run(() => HasCarrier([.. listening().Select(each => each.Address)])));
        }
    }
}
