namespace Cluster.Locks.Hosting;

/// <summary>What lockd asks of the daemon about a <see cref="Registration"/>.</summary>
internal enum HolderCall
{
    Register,

    Release,

    /// <summary>Start the holder timeout.</summary>
    Evict,

    /// <summary>Register the process again, which stops the holder timeout.</summary>
    EndEviction,

    /// <summary>Note where its idle mark is.</summary>
    NameMark,
}
