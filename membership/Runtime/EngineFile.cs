using Cluster.Consensus;

namespace Cluster.Runtime;

/// <summary>
/// The file that says which consensus engine a data folder belongs to. A folder from before there was a choice has none, and
/// belongs to the built-in engine.
/// </summary>
internal static class EngineFile
{
    private const string Name = "engine";

    // In a restored folder: the first start decides.
    private const string Undecided = "any";

    /// <summary>The engine of a folder; null when it is undecided.</summary>
    /// <exception cref="InvalidOperationException">The file names no engine of this release.</exception>
    public static EngineTraits? Read(string directory)
    {
        string path = Path.Combine(directory, Name);
        if (!File.Exists(path))
        {
            return EngineTraits.Of(ConsensusEngine.BuiltIn);
        }

        string word = BoundedFile.ReadText(path, FileLimit.Record).Trim();
        return word == Undecided
            ? null
            : EngineTraits.Find(word)
                ?? throw new InvalidOperationException(
                    $"{path} names no consensus engine of this release; install the other nodes' release, or copy their file");
    }

    public static void Write(string directory, ConsensusEngine? engine) =>
        DataDirectory.WriteDurably(
            Path.Combine(directory, Name), (engine is { } known ? EngineTraits.Of(known).Word : Undecided) + "\n");

    /// <summary>Checks that a node may start on the folder with this engine.</summary>
    /// <returns>False when the folder is undecided, and has yet to be written.</returns>
    /// <exception cref="InvalidOperationException">It belongs to another engine.</exception>
    public static bool Check(string directory, ConsensusEngine configured)
    {
        EngineTraits? stored = Read(directory);
        return stored is null || stored.Engine == configured
            ? stored is not null
            : throw new InvalidOperationException(
                $"{directory} belongs to a cluster on the consensus engine '{stored.Word}', "
                + $"but '{EngineTraits.Of(configured).Word}' is configured; set consensus.engine to '{stored.Word}', "
                + "or move the cluster with 'clusterctl backup' and 'restore'");
    }
}
