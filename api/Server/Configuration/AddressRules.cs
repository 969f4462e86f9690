using System.Net;
using System.Net.Sockets;
using Cluster.Runtime;

namespace Cluster.Api.Server.Configuration;

/// <summary>What is wrong with an address that parses. Pure: it resolves no name.</summary>
internal static class AddressRules
{
    private const int FirstUnprivilegedPort = 1024;

    /// <summary>Whether it is <c>0.0.0.0</c> or <c>::</c>.</summary>
    public static bool IsWildcard(PeerAddress address) => Ip(address) is { } ip && IsWildcard(ip);

    /// <summary>Why no peer can connect to it; null if one may.</summary>
    public static string? Fault(string text, PeerAddress address) => Ip(address) switch
    {
        null => HostText.IsMistypedIp(address.Host) ? HostText.MistypedIp : null,
        { } ip when ip.IsIPv6Multicast || (ip.AddressFamily == AddressFamily.InterNetwork && IsGroup(ip)) =>
            "is a multicast or broadcast address; write the node's own address",
        _ when IsAmbiguous(text) && address.Port < FirstUnprivilegedPort =>
            $"is an IPv6 address without a port; write it in brackets and quotes, as in \"[{text}]:7100\"",
        _ => null,
    };

    /// <summary>How it is read, if that may surprise: <c>10.0.1</c>, <c>010.0.0.1</c>, <c>fd00::1:7100</c>.</summary>
    public static string? Surprise(string text, PeerAddress address) =>
        Ip(address) is { } ip
        && (IsAmbiguous(text) || (ip.AddressFamily == AddressFamily.InterNetwork && ip.ToString() != address.Host))
            ? Canonical(address).ToString()
            : null;

    /// <summary>The spelling by which two addresses are compared.</summary>
    public static PeerAddress Canonical(PeerAddress address) =>
        address with { Host = Ip(address)?.ToString() ?? address.Host.ToLowerInvariant() };

    /// <summary>Whether one machine can't listen on both.</summary>
    public static bool Collide(IPEndPoint api, PeerAddress peer)
    {
        IPAddress? ip = peer.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? IPAddress.Loopback : Ip(peer);
        return api.Port == peer.Port && ip is not null && ip.AddressFamily == api.AddressFamily
            && (ip.Equals(api.Address) || IsWildcard(ip) || IsWildcard(api.Address));
    }

    private static IPAddress? Ip(PeerAddress address) => IPAddress.TryParse(address.Host, out IPAddress? ip) ? ip : null;

    private static bool IsWildcard(IPAddress ip) => ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any);

    private static bool IsGroup(IPAddress ip) => ip.GetAddressBytes()[0] is (>= 224 and <= 239) or 255;

    /// <summary>Without brackets, what is taken as the port may be the last group of an IPv6 address.</summary>
    private static bool IsAmbiguous(string text) => text[0] != '[' && IPAddress.TryParse(text, out _);
}
