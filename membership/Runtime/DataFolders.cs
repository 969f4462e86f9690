namespace Cluster.Runtime;

/// <summary>What a tool that prepares a node may do with folders while no daemon is involved.</summary>
public static class DataFolders
{
    /// <summary>The cluster and the node id that a data folder belongs to; null if no daemon has claimed it.</summary>
    /// <exception cref="IOException">The folder can't be read.</exception>
    /// <exception cref="InvalidOperationException">Its identity file is damaged.</exception>
    public static (string Cluster, uint Node)? OwnerOf(string directory) =>
        DataDirectory.OwnerOf(directory) is { } owner ? (owner.ClusterId, owner.Node.Value) : null;

    /// <summary>Why a data folder is not this node's; null if it is, or if that can't be read.</summary>
    public static string? OwnerRefusal(string directory, string cluster, uint node) =>
        Linux.BestEffort.Read(() => DataDirectory.RefusalOfMark(directory, cluster, new(node)));

    /// <summary>Why a cluster's data folder can't be used with this engine; null if it can, or is another's.</summary>
    public static string? EngineRefusal(string directory, string cluster, Consensus.ConsensusEngine engine)
    {
        try
        {
            _ = OwnerOf(directory)?.Cluster == cluster && EngineFile.Check(directory, engine);
            return null;
        }
        catch (Exception error) when (error is InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            return error is InvalidOperationException ? error.Message : null;
        }
    }

    /// <summary>Returns when the names in a folder are on disk.</summary>
    /// <exception cref="IOException">They can't be synced.</exception>
    public static void Sync(string directory) => DataDirectory.Sync(directory);
}
