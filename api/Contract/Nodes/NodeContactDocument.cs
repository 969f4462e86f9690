namespace Cluster.Api.Contract;

/// <summary>Whether the answering node hears a node at this moment.</summary>
/// <param name="Kind">How it is heard, if at all.</param>
/// <param name="Since">
/// Since when (UTC) it has been heard directly without a break, or has been silent. Absent for the answering node, for one
/// that only the leader hears, and for one that was never heard since the answering daemon started.
/// </param>
/// <param name="ForMs">The same as a duration, in milliseconds.</param>
public sealed record NodeContactDocument(ContactKind Kind, DateTime? Since = null, long? ForMs = null);
