namespace Cluster.Locks.Hosting;

/// <summary>Memory that outlives a killed process, with each store that the process has made.</summary>
internal interface IRecordMemory
{
    /// <summary>Aligned to 8 bytes, and valid until <see cref="TryGrow"/>. Empty at first.</summary>
    Span<byte> Bytes { get; }

    /// <summary>Extends it with zeros to this length. False: it stays as it is.</summary>
    bool TryGrow(int length);
}
