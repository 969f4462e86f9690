namespace Cluster.Fencing.PoisonPill;

/// <summary>A device that others write too, in blocks of <see cref="DiskLayout.BlockBytes"/>. Calls may take long, and are made by one thread at a time.</summary>
internal interface IBlockDevice : IDisposable
{
    /// <summary>Where it is.</summary>
    string Path { get; }

    /// <summary>How many whole blocks it has.</summary>
    long Blocks { get; }

    /// <summary>Reads blocks from the device itself, past all caches of this machine.</summary>
    /// <exception cref="IOException">They could not be read.</exception>
    void Read(long block, Span<byte> target);

    /// <summary>Writes blocks; they are on the device when this returns.</summary>
    /// <exception cref="IOException">They could not be written; what stands there now is not known.</exception>
    void Write(long block, ReadOnlySpan<byte> source);
}
