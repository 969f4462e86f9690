namespace Cluster.Api.Contract;

/// <summary>Part of the history, newest first.</summary>
/// <param name="Source">Where the entries come from.</param>
/// <param name="ReachesBackTo">The time (UTC) of this source's oldest entry; absent if it has none.</param>
/// <param name="Entries">Events, and fence operations whose events are no longer retained. May be fewer than requested even if <c>next</c> is present.</param>
/// <param name="Next">What to pass as <c>cursor</c> for older entries; absent when there are none.</param>
public sealed record HistoryPage(HistorySource Source, DateTime? ReachesBackTo, IReadOnlyList<CloudEvent> Entries, string? Next)
{
    /// <summary>Why the configured archive does not respond; absent otherwise.</summary>
    public string? ArchiveTrouble { get; init; }
}
