using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Threading;
using Cluster.Transport;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>Derives a lock manager's address from its node's peer addresses, which the other nodes are known to reach.</summary>
internal static partial class NodeAddresses
{
    // glibc waits 5 s for each silent name server, and asks up to three.
    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(15);

    // Short, because the clients of a restarted lockd wait for its join. The lookups go on.
    private static readonly TimeSpan s_warmTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Waits until the node is a member, as a join does anyway. Before that its daemon may still be replaying the log, and then
    /// knows no address of the node, or a former one.
    /// </summary>
    public static async Task<MembershipSnapshot> WhenCurrentAsync(IMembershipClient membership, CancellationToken cancellation)
    {
        if (!IsMember(membership.Current))
        {
            // If the snapshots end first, the join reports why.
            IAsyncEnumerator<MembershipSnapshot> views = membership.SnapshotsAsync(cancellation).GetAsyncEnumerator(cancellation);
            await using var disposal = views.ConfigureAwait(false);
            while (await views.MoveNextAsync().PostedTo(Lanes.Callers) && !IsMember(views.Current))
            {
            }
        }

        return membership.Current;

        // A caller's own client may never fill in its snapshots, so its lease is enough.
        bool IsMember(MembershipSnapshot view) =>
            IsCurrent(view) || (membership is not MembershipClient && membership.Lease.IsHeld);
    }

    /// <summary>Whether the view includes the node's present join. A cluster in memory does not number its snapshots.</summary>
    public static bool IsCurrent(MembershipSnapshot view) => view.Version == 0
        ? view != MembershipSnapshot.None
        : view.Incarnation != default && view.Find(view.Self)?.Incarnation == view.Incarnation;

    /// <summary>The default: the first of the node's addresses that this process can bind, else loopback.</summary>
    public static async Task<IPAddress> ToListenAtAsync(
        MembershipSnapshot cluster, ILogger logger, CancellationToken cancellation)
    {
        EndPoint[] own = [.. Own(cluster)];
        foreach (EndPoint endPoint in own)
        {
            if (Array.Find(await ResolveAsync(endPoint, cancellation).ConfigureAwait(false), IsLocal) is { } address)
            {
                return address;
            }
        }

        if (own.Length > 0)
        {
            LogNotLocal(logger, string.Join(", ", cluster.Find(cluster.Self)!.Addresses));
        }

        return IPAddress.Loopback;
    }

    /// <summary>For each of the node's addresses that this process can bind, in order, one IP address.</summary>
    public static async Task<IPAddress[]> LocalAsync(MembershipSnapshot cluster, CancellationToken cancellation)
    {
        IPAddress[][] all = await Task.WhenAll(Own(cluster).Select(own => ResolveAsync(own, cancellation))).ConfigureAwait(false);
        return [.. all.Select(addresses => Array.Find(addresses, IsLocal)).OfType<IPAddress>().Distinct()];
    }

    /// <summary>
    /// What to advertise for a listener: its endpoint, or for a wildcard the node's address with the listener's port. That
    /// address need not be local, as behind a container's published port.
    /// </summary>
    public static string ToAdvertise(IPEndPoint listener, MembershipSnapshot cluster)
    {
        if (!IsWildcard(listener.Address))
        {
            return listener.ToString();
        }

        foreach (EndPoint endPoint in Own(cluster))
        {
            switch (endPoint)
            {
                case DnsEndPoint name:
                    return $"{name.Host}:{listener.Port}";

                // [::] takes IPv4 too, but 0.0.0.0 takes no IPv6.
                case IPEndPoint ip when ip.AddressFamily == AddressFamily.InterNetwork
                    || listener.AddressFamily == AddressFamily.InterNetworkV6:
                    return new IPEndPoint(ip.Address, listener.Port).ToString();
            }
        }

        return new IPEndPoint(IPAddress.Loopback, listener.Port).ToString();
    }

    /// <summary>
    /// Where lock managers advertise names, resolves those of all nodes before the join and keeps them fresh. Otherwise the first
    /// lookups would hold up the group's recovery, and the probe of a later joiner.
    /// </summary>
    public static Task WarmAsync(IMembershipClient membership, MemberNetwork network, string own, CancellationToken cancellation)
    {
        if (network.Inbox is not null || LinkAddress.TryParse(own) is not DnsEndPoint)
        {
            return Task.CompletedTask;
        }

        network.KeepNames(() => Names().Select(name => name.Host));
        Task resolved = Task.WhenAll(Names().Select(name => ResolveAsync(name, cancellation)));
        return Task.WhenAny(resolved, Task.Delay(s_warmTimeout, cancellation));

        IEnumerable<DnsEndPoint> Names() =>
            membership.Current.Nodes.SelectMany(node => node.Addresses).Select(LinkAddress.TryParse).OfType<DnsEndPoint>();
    }

    /// <summary>The names of the nodes that have several addresses.</summary>
    public static IEnumerable<string> NamesOfPaths(MembershipSnapshot cluster) => cluster.Nodes
        .Where(node => node.Addresses.Count > 1).SelectMany(node => node.Addresses)
        .Select(LinkAddress.TryParse).OfType<DnsEndPoint>().Select(name => name.Host);

    /// <summary>The last good addresses of an endpoint. Starts no lookup.</summary>
    public static IPAddress[] Known(EndPoint endPoint, NameCache names) =>
        endPoint is IPEndPoint ip ? [ip.Address] : names.Known(((DnsEndPoint)endPoint).Host);

    /// <summary>Whether two endpoints have the same name or share an address. Ports and scopes don't count.</summary>
    public static bool IsSameHost(EndPoint one, EndPoint other, NameCache names) =>
        (one is DnsEndPoint a && other is DnsEndPoint b && a.Host.Equals(b.Host, StringComparison.OrdinalIgnoreCase))
        || Known(one, names).Select(Unscoped).Intersect(Known(other, names).Select(Unscoped)).Any();

    /// <summary>A node's peer endpoints, the preferred one first.</summary>
    public static IEnumerable<EndPoint> Of(MembershipSnapshot cluster, NodeId node) =>
        (cluster.Find(node)?.Addresses ?? [])
            .Select(LinkAddress.TryParse)
            .OfType<EndPoint>()
            .Where(endPoint => endPoint is not IPEndPoint ip || !IsWildcard(ip.Address));

    public static bool IsWildcard(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static IEnumerable<EndPoint> Own(MembershipSnapshot cluster) => Of(cluster, cluster.Self);

    private static IPAddress Unscoped(IPAddress address) => new(address.GetAddressBytes());

    private static async Task<IPAddress[]> ResolveAsync(EndPoint endPoint, CancellationToken cancellation)
    {
        if (endPoint is IPEndPoint ip)
        {
            return [ip.Address];
        }

        try
        {
            return await NameCache.Shared.ResolveAsync(((DnsEndPoint)endPoint).Host, cancellation)
                .WaitAsync(s_lookupTimeout, cancellation).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return [];
        }
    }

    /// <summary>Whether this process can bind the address.</summary>
    public static bool IsLocal(IPAddress address)
    {
        try
        {
            using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [LoggerMessage(
        EventId = 4105,
        Level = LogLevel.Warning,
        Message = "This process can't listen on an address of its node ({Addresses}) and uses loopback. "
            + "Set ListenAddress for a lock space that spans machines")]
    private static partial void LogNotLocal(ILogger logger, string addresses);
}
