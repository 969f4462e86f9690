using System.Net;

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
}
