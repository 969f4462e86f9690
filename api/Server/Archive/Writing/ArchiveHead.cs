using Cluster.Api.Archive.Records;

namespace Cluster.Api.Archive.Writing;

/// <summary>Where an archive stands: its newest row.</summary>
/// <param name="Archive">Which archive: drawn when it was made.</param>
/// <param name="Row">The row's number; 0 for none yet.</param>
/// <param name="Hash">The hash that the chain has reached there.</param>
/// <param name="Last">What it tells, or follows.</param>
/// <param name="WholeAfter">From this log index on no event is missing.</param>
public sealed record ArchiveHead(Guid Archive, long Row, ReadOnlyMemory<byte> Hash, HistoryPosition Last, ulong WholeAfter)
{
    /// <summary>Where the same archive stands, at the same row.</summary>
    public bool Equals(ArchiveHead? other) => other is not null && Archive == other.Archive && Row == other.Row && Hash.Span.SequenceEqual(other.Hash.Span);

    /// <inheritdoc/>
    public override int GetHashCode() => Row.GetHashCode();
}
