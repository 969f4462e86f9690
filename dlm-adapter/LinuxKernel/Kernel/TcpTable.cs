using System.Globalization;
using System.Net;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Finds the lock manager's connections in the text of <c>/proc/net/tcp</c> and <c>tcp6</c>.</summary>
internal static class TcpTable
{
    private const string Established = "01";

    /// <summary>Whether each address has a connection, and has acknowledged all that was sent to it.</summary>
    public static bool AreConnected(string table, IEnumerable<string> addresses)
    {
        string port = $":{Peer.Port:X4}";
        ILookup<string, bool> isIdle = table.Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(row => row is [_, var local, var remote, Established, _, ..]
                && (local.EndsWith(port, StringComparison.Ordinal) || remote.EndsWith(port, StringComparison.Ordinal)))
            .ToLookup(row => AddressOf(row[2]), row => row[4].StartsWith("00000000:", StringComparison.Ordinal));
        return addresses.All(address => isIdle.Contains(address) && !isIdle[address].Contains(false));
    }

    // Printed as 32-bit words in the machine's byte order.
    private static string AddressOf(string endpoint) => new IPAddress(
        endpoint.Split(':')[0].Chunk(8)
            .SelectMany(word => BitConverter.GetBytes(uint.Parse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture)))
            .ToArray()).ToString();
}
