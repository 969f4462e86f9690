using System.ComponentModel;
using System.Net;
using System.Numerics;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// Reads this node's interfaces. The runtime's <c>NetworkInterface</c> also parses all routes for each of them, which takes
/// minutes on a router.
/// </summary>
internal static class LocalLinks
{
    private const short Inet = 2;
    private const short Inet6 = 10;

    /// <summary>An IPv4 address comes before those that depend on it. IPv6 addresses have no scope.</summary>
    /// <exception cref="Win32Exception">The kernel does not answer.</exception>
    public static unsafe NetworkLinks.Link[] Read()
    {
        if (Libc.getifaddrs(out nint first) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }

        List<(string Name, uint Flags, byte[]? Address, byte[]? Netmask)> entries = [];
        for (var each = (Libc.InterfaceAddress*)first; each != null; each = (Libc.InterfaceAddress*)each->Next)
        {
            // An address with a label is listed under that, as in eth0:web.
            string name = (Marshal.PtrToStringUTF8(each->Name) ?? "").Split(':')[0];
            entries.Add((name, each->Flags, BytesOf(each->Address), BytesOf(each->Netmask)));
        }

        Libc.freeifaddrs(first);
        return
        [
            .. from entry in entries
               group entry by entry.Name into link
               let flags = link.First().Flags
               let addresses = link.Where(each => each.Address is not null).Select(each =>
                   (new IPAddress(each.Address!), each.Netmask?.Sum(part => BitOperations.PopCount(part)) ?? 0))
               select new NetworkLinks.Link(link.Key, (~flags & (Libc.IFF_UP | Libc.IFF_RUNNING)) == 0, [.. addresses])
               {
                   IsLoopback = (flags & Libc.IFF_LOOPBACK) != 0,
                   LacksArp = (flags & Libc.IFF_NOARP) != 0,
               },
        ];
    }

    /// <summary>The address in a <c>struct sockaddr_in</c> or <c>sockaddr_in6</c>; null for any other.</summary>
    private static unsafe byte[]? BytesOf(nint socket) => (socket == 0 ? 0 : Marshal.ReadInt16(socket)) switch
    {
        Inet => new ReadOnlySpan<byte>((byte*)socket + 4, 4).ToArray(),
        Inet6 => new ReadOnlySpan<byte>((byte*)socket + 8, 16).ToArray(),
        _ => null,
    };
}
