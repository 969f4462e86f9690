using System.Net;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>A member as the kernel is configured for it. <c>Address</c> is a <see cref="KernelAddress"/>, or empty.</summary>
internal sealed record Peer(uint Node, string Name, ulong Member, ulong Incarnation, string Address)
{
    /// <summary>The kernel's default, and the same on all nodes.</summary>
    public const int Port = 21064;

    public static Peer Of(GroupMember member) => new(
        member.Node.Value,
        member.NodeName,
        member.Id.Value,
        member.Incarnation.Value,
        KernelAddress.Parse(member.Endpoint.Split(';')[0]).WithoutScopes().ToString());

    /// <summary>The recorded member for a node id in configfs. An entry that was never recorded matches no member.</summary>
    public static Peer Recorded(uint node, IEnumerable<Peer> record) =>
        record.FirstOrDefault(peer => peer.Node == node) ?? new Peer(node, "", 0, 0, "");

    /// <summary>Why these kernels could not connect to each other, or null.</summary>
    public static string? AddressProblem(IReadOnlyList<Peer> members)
    {
        const string Remedy = "; set cluster-dlmd's --address";
        if (members.Count == 1)
        {
            return null;
        }

        if (members.FirstOrDefault(peer => AllOf(peer).Count == 0 || AllOf(peer).Any(IPAddress.IsLoopback)) is { } alone)
        {
            return $"other nodes can't reach {alone.Name} at '{alone.Address}'{Remedy} there";
        }

        return (from one in members
                from other in members
                where one.Node < other.Node && (one.SharesAddressWith(other) || KindOf(one) != KindOf(other))
                select $"{one.Name} has {one.Address} and {other.Name} has {other.Address}, "
                    + $"but the kernel needs different addresses of one family, all or none link-local{Remedy}")
            .FirstOrDefault();
    }

    public bool SharesAddressWith(Peer other) => AllOf(this).Any(AllOf(other).Contains);

    private static IReadOnlyList<IPAddress> AllOf(Peer peer) => KernelAddress.Parse(peer.Address).All;

    private static (int Bytes, bool IsLinkLocal) KindOf(Peer peer) =>
        (AllOf(peer)[0].GetAddressBytes().Length, AllOf(peer)[0].IsIPv6LinkLocal);
}
