using Cluster.Api.Archive.Records;

namespace Cluster.Api.Archive.Reading;

/// <summary>What the archive says to a question.</summary>
/// <param name="Through">How far it reaches; what is newer stands only in the cluster's own state.</param>
/// <param name="OldestUnixMs">When its oldest row happened; null while it is empty.</param>
/// <param name="Entries">Documents, newest first, with their places.</param>
public sealed record ArchiveAnswer(HistoryPosition Through, long? OldestUnixMs, IReadOnlyList<(HistoryPosition Position, string Document)> Entries);
