namespace Cluster.Locks.Hosting;

/// <summary>Memory that outlives a killed process, with each store that the process has made.</summary>
internal interface IRecordMemory
{
    /// <summary>Aligned to 8 bytes, and valid until its length changes. Empty at first.</summary>
    Span<byte> Bytes { get; }

    /// <summary>Extends it with zeros to this length. False: it stays as it is.</summary>
    bool TryGrow(int length);

    /// <summary>Nothing beyond this length is needed. Memory that can't shrink stays as it is.</summary>
    void Shrink(int length)
    {
    }
}
