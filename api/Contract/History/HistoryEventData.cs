namespace Cluster.Api.Contract;

/// <summary>Events were lost before they could be archived: the archive was unreachable for longer than the cluster retains them, or was created after the cluster.</summary>
/// <param name="From">Everything after this position is missing, ...</param>
/// <param name="To">... up to and including this one.</param>
public sealed record HistoryGapData(string From, string To) : HistoryEntryData
{
    /// <summary>If no event is missing, but a fence operation that the ledger had already dropped: its id. Absent otherwise.</summary>
    public ulong? Operation { get; init; }
}

/// <summary>Old archive rows were deleted by the retention policy. Verification of the chain starts after them.</summary>
/// <param name="Row">The last row that was deleted.</param>
/// <param name="Hash">Its hash, in hexadecimal.</param>
public sealed record HistoryDroppedData(long Row, string Hash) : HistoryEntryData;

/// <summary>
/// The rows before this one do not chain to the row that the cluster recorded: they were changed, or the archive is new or an
/// old backup. They can't be verified.
/// </summary>
/// <param name="Archive">The archive that the cluster had recorded.</param>
/// <param name="Row">The row that this archive had reached.</param>
/// <param name="Hash">Its hash, in hexadecimal.</param>
public sealed record HistoryBrokenData(string Archive, long Row, string Hash) : HistoryEntryData;
