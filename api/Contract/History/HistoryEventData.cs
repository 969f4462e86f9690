namespace Cluster.Api.Contract;

/// <summary>Events were lost before they could be archived: the archive was out of reach for longer than the cluster keeps them, or was made later than the cluster.</summary>
/// <param name="From">Everything after this position is missing, ...</param>
/// <param name="To">... up to and including this one.</param>
public sealed record HistoryGapData(string From, string To) : HistoryEntryData
{
    /// <summary>Where no event is missing, but the entry of a fence operation that the ledger had forgotten: which one. Absent otherwise.</summary>
    public ulong? Operation { get; init; }
}

/// <summary>Old rows of the archive were deleted, as its retention says. The check of the chain begins after them.</summary>
/// <param name="Row">The last row that was deleted.</param>
/// <param name="Hash">Its hash, in hexadecimal.</param>
public sealed record HistoryDroppedData(long Row, string Hash) : HistoryEntryData;

/// <summary>
/// The rows before this one do not follow from the row that the cluster remembered: they were changed, or the archive is a new one or an old backup. Nothing vouches for them.
/// </summary>
/// <param name="Archive">Which archive the cluster remembered.</param>
/// <param name="Row">The row that that had reached.</param>
/// <param name="Hash">Its hash, in hexadecimal.</param>
public sealed record HistoryBrokenData(string Archive, long Row, string Hash) : HistoryEntryData;
