using System.Globalization;
using Cluster.Consensus;
using Cluster.Linux;

namespace Cluster.Runtime;

/// <summary>
/// The mark that says whose log a data folder holds: a voter that came up with another voter's log, or another cluster's, would
/// break every promise.
/// </summary>
internal static class DataDirectory
{
    private const string MarkName = "identity";
    private const string OvertakenName = "overtaken";

    /// <summary>The folder of the write-ahead log in it.</summary>
    public static string LogOf(string directory) => Path.Combine(directory, "log");

    /// <summary>Makes the folder when missing; checks its mark, or leaves one.</summary>
    /// <exception cref="InvalidOperationException">The folder belongs to another node or cluster, or the cluster went on without it.</exception>
    public static void Claim(string directory, string clusterId, NodePeer self, ConsensusEngine engine = ConsensusEngine.BuiltIn)
    {
        directory = Path.GetFullPath(directory);
        if (!Directory.Exists(directory))
        {
            Directory.CreateDirectory(directory);
            AtomicFile.SyncFolder(Path.GetDirectoryName(directory) ?? "/");
        }

        // A former life may have been killed between a rename and the sync after it: what is read here, and then promised on its strength, must not be undone by a power cut (S2).
        Sync(directory);
        if (WhyOvertaken(directory) == Rejoining.Reason && OwnerOf(directory) == (clusterId, self.Id))
        {
            Rejoining.SetLogAside(directory);
            File.Delete(Path.Combine(directory, OvertakenName));
            Sync(directory);
        }

        if (WhyOvertaken(directory) is { } why)
        {
            throw new InvalidOperationException($"{directory} must not be used any more: {why}");
        }

        string path = Path.Combine(directory, MarkName);
        string mark = MarkOf(clusterId, self.Id);
        if (!File.Exists(path))
        {
            if (Directory.Exists(LogOf(directory)) && Directory.EnumerateFiles(LogOf(directory)).Any())
            {
                throw new InvalidOperationException(
                    $"{directory} holds a log but no {MarkName} file, so its cluster and node are unknown; restore the file "
                    + $"with the lines 'cluster=...' and 'node=...', or use an empty folder");
            }

            // First: a folder with a mark and without this file is the built-in engine's.
            EngineFile.Write(directory, engine);
            WriteDurably(path, mark);
        }

        if (RefusalOfMark(directory, clusterId, self.Id) is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }
    }

    /// <summary>Why the folder's mark is not this node's; null if it is.</summary>
    /// <exception cref="IOException">It has none.</exception>
    public static string? RefusalOfMark(string directory, string clusterId, NodeId self)
    {
        string found = BoundedFile.ReadText(Path.Combine(directory, MarkName), FileLimit.Record);
        return found == MarkOf(clusterId, self) ? null
            : $"{directory} belongs to {found.TrimEnd().Replace('\n', ' ')}, but cluster={clusterId} node={self.Value} was configured; "
                + "give each node of each cluster a folder of its own, or correct the configuration";
    }

    /// <summary>Why no daemon starts on a folder any more; null when one does.</summary>
    public static string? WhyOvertaken(string directory) =>
        Path.Combine(directory, OvertakenName) is var path && File.Exists(path) ? BoundedFile.ReadText(path, FileLimit.Record).TrimEnd() : null;

    /// <summary>Notes for good that the cluster went on without what this folder holds: no daemon starts on it again.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    public static void NoteOvertaken(string directory, string why) => WriteDurably(Path.Combine(directory, OvertakenName), why + "\n");

    /// <summary>Whose folder it is; null for one that has no mark.</summary>
    /// <exception cref="IOException">It can't be read.</exception>
    /// <exception cref="InvalidOperationException">The mark is none.</exception>
    public static (string ClusterId, NodeId Node)? OwnerOf(string directory)
    {
        string path = Path.Combine(directory, MarkName);
        if (!File.Exists(path))
        {
            return null;
        }

        string[] lines = BoundedFile.ReadLines(path, FileLimit.Record);
        return lines is [string cluster, string node]
            && cluster.StartsWith("cluster=", StringComparison.Ordinal)
            && node.StartsWith("node=", StringComparison.Ordinal)
            && uint.TryParse(node["node=".Length..], NumberStyles.None, CultureInfo.InvariantCulture, out uint number)
                ? (cluster["cluster=".Length..], new NodeId(number))
                : throw new InvalidOperationException($"{path} lacks the lines 'cluster=...' and 'node=...'; restore it");
    }

    /// <summary>Leaves the mark.</summary>
    /// <exception cref="IOException">It can't be written.</exception>
    public static void Mark(string directory, string clusterId, NodeId node) => WriteDurably(Path.Combine(directory, MarkName), MarkOf(clusterId, node));

    private static string MarkOf(string clusterId, NodeId node) => string.Create(CultureInfo.InvariantCulture, $"cluster={clusterId}\nnode={node.Value}\n");

    /// <summary>Returns when the names in a folder are on disk.</summary>
    /// <exception cref="IOException">They can't be synced.</exception>
    public static void Sync(string directory) => AtomicFile.SyncFolder(directory);

    /// <summary>Writes a whole file so that a crash leaves the old one or the new one.</summary>
    public static void WriteDurably(string path, string text) => AtomicFile.Write(path, text, Durability.ContentAndNameSynced);
}
