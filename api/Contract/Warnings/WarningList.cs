namespace Cluster.Api.Contract;

/// <summary>The warnings of the answering node.</summary>
/// <param name="Warnings">Empty if there are none.</param>
public sealed record WarningList(IReadOnlyList<WarningDocument> Warnings);
