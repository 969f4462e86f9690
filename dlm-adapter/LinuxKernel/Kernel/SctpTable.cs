using System.Net;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>Finds the lock manager's associations in <c>/proc/net/sctp</c>, as net/sctp/proc.c prints them.</summary>
internal static class SctpTable
{
    /// <summary>Exists while the kernel has SCTP.</summary>
    public const string Folder = "/proc/net/sctp";

    // Confirmed by the peer, and no retransmission is unanswered.
    private const string Active = "2";

    /// <summary>Whether an association with the peer has a path that works.</summary>
    /// <param name="associations">The text of <c>assocs</c>.</param>
    /// <param name="paths">The text of <c>remaddr</c>.</param>
    /// <param name="peer">The other kernel.</param>
    public static bool IsConnected(string associations, string paths, KernelAddress peer)
    {
        string port = $"{Peer.Port}";
        HashSet<string> own =
            [.. Rows(associations).Where(row => row.Length > 12 && (row[11] == port || row[12] == port)).Select(row => row[6])];
        return Rows(paths).Any(row => row is [var address, var id, _, _, _, _, _, Active, ..]
            && own.Contains(id)
            && IPAddress.TryParse(address, out IPAddress? parsed)
            && peer.All.Contains(parsed));
    }

    private static IEnumerable<string[]> Rows(string table) =>
        table.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
}
