using System.Globalization;
using System.Net;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Finds the lock manager's connections in the text of <c>/proc/net/tcp</c> and <c>tcp6</c>.</summary>
internal static class TcpTable
{
    private const string Established = "01";

    /// <summary>Whether the address has a connection, and has acknowledged all that was sent to it.</summary>
    public static bool IsConnected(string table, string address) =>
        ConnectionsTo(table, address) is { Length: > 0 } rows
        && Array.TrueForAll(rows, row => row[4].StartsWith("00000000:", StringComparison.Ordinal));

    /// <summary>Whether a connection that has worked is retransmitting without an answer.</summary>
    public static bool IsRetransmitting(string table, string address) =>
        Array.Exists(ConnectionsTo(table, address), row => row.Length > 6 && row[6] != "00000000");

    private static string[][] ConnectionsTo(string table, string address)
    {
        string port = $":{Peer.Port:X4}";
        return
        [
            .. table.Split('\n')
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Where(row => row is [_, var local, var remote, Established, _, ..]
                    && (local.EndsWith(port, StringComparison.Ordinal) || remote.EndsWith(port, StringComparison.Ordinal))
                    && AddressOf(remote) == address),
        ];
    }

    // Printed as 32-bit words in the machine's byte order.
    private static string AddressOf(string endpoint) => new IPAddress(
        endpoint.Split(':')[0].Chunk(8)
            .SelectMany(word => BitConverter.GetBytes(uint.Parse(word, NumberStyles.HexNumber, CultureInfo.InvariantCulture)))
            .ToArray()).ToString();
}
