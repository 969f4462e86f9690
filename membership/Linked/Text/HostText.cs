using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cluster;

/// <summary>Hosts as people write them in options, keys and parameters.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class HostText
{
    /// <summary>What follows a host for which <see cref="IsMistypedIp"/> holds, in a message.</summary>
    public const string MistypedIp = "is no valid IP address; write four numbers from 0 to 255, or a host name";

    /// <summary>
    /// Whether it is meant as an IPv4 address and is none, as <c>10.0.0.300</c>, <c>10.0.0-1</c> or <c>10.O.0.1</c>.
    /// The framework takes those for host names.
    /// </summary>
    public static bool IsMistypedIp(string host)
    {
        string[] labels = host.Split('.');
        int numbers = labels.Count(label => label.All(char.IsAsciiDigit));
        return labels.Length > 2 && !IPAddress.TryParse(host, out _)
            && (!host.Any(char.IsLetter) || (labels.Length == 4 && numbers == 3 && host.Count(char.IsLetter) == 1));
    }

    /// <summary>Reads <c>IP:PORT</c> or <c>NAME:PORT</c> without a lookup; null if it is neither.</summary>
    public static EndPoint? Listener(string text) =>
        IPEndPoint.TryParse(text, out IPEndPoint? literal) ? literal
        : text.Split(':') is not [string host, string number] || IsMistypedIp(host)
            || Uri.CheckHostName(host) != UriHostNameType.Dns
            || !ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) ? null
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? new IPEndPoint(IPAddress.Loopback, port)
        : new DnsEndPoint(host, port);

    /// <summary>Where a listener binds. Loopback comes last, since Debian gives it to the machine's own name.</summary>
    /// <exception cref="IOException">The name can't be resolved.</exception>
    public static IPEndPoint Resolve(EndPoint listener)
    {
        if (listener is not DnsEndPoint name)
        {
            return (IPEndPoint)listener;
        }

        try
        {
            IPAddress? best = Dns.GetHostAddresses(name.Host)
                .OrderBy(IPAddress.IsLoopback).ThenBy(each => each.AddressFamily).FirstOrDefault();
            return new IPEndPoint(best ?? throw new SocketException((int)SocketError.NoData), name.Port);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            throw new IOException($"the name {name.Host} can't be resolved; correct it, or write an IP address", error);
        }
    }
}
