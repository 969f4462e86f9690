namespace Cluster.Locks.Mastering;

/// <summary>What the holder of one lock knows of the value block of its resource: a new master may have to rely on it.</summary>
internal sealed class HolderValue
{
    /// <summary>What came with, or was written by, the newest operation that moved it.</summary>
    public ValueContents Contents;

    /// <summary>Counts the writes up to <see cref="Contents"/>.</summary>
    public ulong Sequence;

    /// <summary>False when somebody said that the contents are not to be relied on.</summary>
    public bool IsValid;

    /// <summary>What the operation or the release under way leaves behind.</summary>
    public ValueContents Writing;
}
