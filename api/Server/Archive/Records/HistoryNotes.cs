using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Archive.Records;

/// <summary>What the archive says of itself, as entries of the history.</summary>
public static class HistoryNotes
{
    /// <summary>The kind of what says that something is missing.</summary>
    internal const string GapKind = "history-gap";

    /// <summary>Events after one position, through another, are missing.</summary>
    public static HistoryRecord Gap(string cluster, EventPosition from, EventPosition to, DateTime now) =>
        Of(cluster, new HistoryPosition(to, 0), GapKind, new HistoryGapData(from.ToString(), to.ToString()) { Epoch = 0 }, now);

    /// <summary>Stands in the place of a fence operation that the ledger had forgotten before the event that closed it was archived.</summary>
    public static HistoryRecord Forgotten(string cluster, HistoryPosition place, ulong operation, DateTime closedAt) =>
        Of(cluster, place, GapKind, new HistoryGapData(place.Event.ToString(), place.ToString()) { Epoch = 0, Operation = operation }, closedAt);

    /// <summary>Rows up to one were deleted. Being part of the chain, this vouches for where the chain now begins.</summary>
    public static HistoryRecord Dropped(string cluster, HistoryPosition after, long row, ReadOnlySpan<byte> hash, DateTime now) =>
        Of(cluster, after with { Part = after.Part + 1 }, "history-dropped", new HistoryDroppedData(row, Convert.ToHexStringLower(hash)) { Epoch = 0 }, now);

    /// <summary>What stands before does not follow from the row that the cluster remembered, which is kept here.</summary>
    public static HistoryRecord Broken(string cluster, HistoryPosition after, string archive, long row, ReadOnlySpan<byte> hash, DateTime now) =>
        Of(cluster, after with { Part = after.Part + 1 }, "history-broken", new HistoryBrokenData(archive, row, Convert.ToHexStringLower(hash)) { Epoch = 0 }, now);

    private static HistoryRecord Of(string cluster, HistoryPosition position, string kind, EventData data, DateTime now) => HistoryRecord.Of(position, new CloudEvent
    {
        Id = position.ToString(),
        Source = $"/clusters/{cluster}",
        Type = $"cluster.{kind}",
        Subject = "history",
        Time = now,
        Data = data,
    });
}
