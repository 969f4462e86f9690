using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Links;

namespace Cluster.Runtime;

/// <summary>
/// How a node follows a recovery that invites it (<see cref="Founding.InvitesFormerNodes"/>): its daemon exits, and the next one
/// starts with an empty log. The old log is kept, in case the recovery was a mistake.
/// </summary>
internal static class Rejoining
{
    /// <summary>The reason for the exit. It is stored in the data folder, where the next daemon recognises it.</summary>
    public const string Reason =
        "the cluster was recovered with --all-stopped. At its next start, clusterd sets its old log aside and joins again";

    /// <summary>False for the initial members of a cluster that has grown: once all are empty, they bootstrap another.</summary>
    public static bool IsSafe(string directory, NodeId self)
    {
        List<NodeId> founders = [.. FoundersFile.Read(directory).Select(node => node.Id)];
        return !founders.Contains(self)
            || (founders.Count > 1 && PeersFile.Read(PeersFile.Of(directory), out _).All(node => founders.Contains(node.Id)));
    }

    /// <summary>It takes one rename, so it can be repeated after a crash.</summary>
    public static void SetLogAside(string directory)
    {
        for (int number = 1; Directory.Exists(DataDirectory.LogOf(directory)); number++)
        {
            string kept = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"log-before-rejoin-{number}"));
            if (!Path.Exists(kept))
            {
                Directory.Move(DataDirectory.LogOf(directory), kept);
            }
        }

        DataDirectory.Sync(directory);
    }
}
