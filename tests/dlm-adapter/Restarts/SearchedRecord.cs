using Cluster.Locks.Hosting;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>The file of the record of grants.</summary>
internal sealed class SearchedRecord : IRecordMemory
{
    // A run writes few entries, and a short file is quick to copy.
    private const int Length = 1024;

    private byte[] _bytes = new byte[Length];

    public Span<byte> Bytes => _bytes;

    public bool TryGrow(int length)
    {
        Array.Resize(ref _bytes, length);
        return true;
    }

    /// <summary>What a successor would read now. Reading tidies a record, so this reads a copy.</summary>
    public GrantRecord Peek() => new(new SearchedRecord { _bytes = [.. _bytes] });
}
