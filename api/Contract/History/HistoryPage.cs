namespace Cluster.Api.Contract;

/// <summary>Part of the history, newest first.</summary>
/// <param name="Source">Who tells it.</param>
/// <param name="ReachesBackTo">The time (UTC) of the oldest entry that this source has at all; absent when it has none.</param>
/// <param name="Entries">Events, and operations of the fence ledger whose events are gone. May be fewer than asked for while <paramref name="Next"/> is there.</param>
/// <param name="Next">What to pass as <c>cursor</c> for older entries; absent when there are none.</param>
public sealed record HistoryPage(HistorySource Source, DateTime? ReachesBackTo, IReadOnlyList<CloudEvent> Entries, string? Next)
{
    /// <summary>Why the archive does not answer, where there should be one; absent otherwise.</summary>
    public string? ArchiveTrouble { get; init; }
}
