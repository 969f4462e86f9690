namespace Cluster.Locks;

/// <summary>The few bytes that travel with the locks of a resource (the field's "LVB").</summary>
internal sealed class ValueBlock(int size)
{
    public readonly byte[] Contents = new byte[size];

    /// <summary>Counts the writes.</summary>
    public ulong Sequence;
}
