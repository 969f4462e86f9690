using System.Net;
using System.Net.Sockets;

namespace Cluster.Fencing.Ipmi;

/// <summary>The parameter <c>address</c>: a host name or an IP address, and nothing else.</summary>
internal static class BmcAddress
{
    /// <summary>What is wrong and what to write; null for a host. The text is not quoted: a URL may hold a password.</summary>
    public static string? Complaint(string address, string port)
    {
        if (address.Contains("://", StringComparison.Ordinal))
        {
            return $"is a URL. {Advice(address)}";
        }

        if (address.StartsWith('[') && address.Contains("]:", StringComparison.Ordinal))
        {
            // The parser of IP addresses drops this port, which is harmless only if 'port' is the same.
            var isSamePort = address.EndsWith($"]:{port}", StringComparison.Ordinal) && IPAddress.TryParse(address, out _);
            return isSamePort ? null : $"contains a port. {Advice($"ipmi://{address}")}";
        }

        if (IPAddress.TryParse(address, out _) || (IsHostName(address) && !HostText.IsMistypedIp(address)))
        {
            return null;
        }

        return address.Count(letter => letter == ':') == 1 && !address.Contains('@', StringComparison.Ordinal)
            ? $"contains a port. {Advice($"ipmi://{address}")}"
            : "is neither a host name nor an IP address. Write one BMC's name or address, without user, path or prefix length.";
    }

    /// <summary>Every address of the BMC, in the resolver's order.</summary>
    /// <exception cref="IpmiException">The name has none.</exception>
    public static async Task<IPAddress[]> ResolveAsync(IpmiOptions options, Deadline deadline, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(options.Address, out var literal))
        {
            return [literal];
        }

        try
        {
            var found = await options.Resolve(options.Address, cancellation)
                .WaitAsync(deadline.Remaining, cancellation).ConfigureAwait(false);
            return found.Length > 0 ? [.. found.Distinct()] : throw new SocketException((int)SocketError.HostNotFound);
        }
        catch (Exception error) when (error is SocketException or TimeoutException or ArgumentException)
        {
            throw new IpmiException(FenceFailure.Unreachable, Recovery.None,
                $"The name of {options.Bmc} cannot be resolved: {error.Message.TrimEnd('.')}. "
                + "Check 'address', or write an IP address.");
        }
    }

    private static bool IsHostName(string text) =>
        text.All(letter => char.IsLetterOrDigit(letter) || letter is '-' or '.' or '_') && text.Any(char.IsLetter);

    private static string Advice(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Host.Length > 0 && !url.Contains('@', StringComparison.Ordinal)
            ? $"Write address={uri.DnsSafeHost}{(uri.Scheme == "ipmi" && uri.Port > 0 ? $" and port={uri.Port}" : "")}."
            : "Write only the host name or IP address; the UDP port goes into 'port'.";
}
