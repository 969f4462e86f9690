namespace Cluster.Api.Contract;

/// <summary>The result of verifying a part of the archive's hash chain.</summary>
/// <param name="FirstRow">The archive's first row; older ones were deleted by its retention policy.</param>
/// <param name="LastRow">The newest row of the archive.</param>
/// <param name="CheckedThrough">Rows up to this one are intact, according to this check and the preceding ones.</param>
/// <param name="Next">The value to pass as <c>cursor</c> for the rest; absent when the check is complete.</param>
/// <param name="Bad">The first altered row; absent if all are intact.</param>
public sealed record HistoryCheckDocument(long FirstRow, long LastRow, long CheckedThrough, string? Next, HistoryFaultDocument? Bad);

/// <summary>A row that differs from what was written.</summary>
/// <param name="Row">Its number.</param>
/// <param name="Position">Its position in the cluster's order; absent if the row is missing.</param>
/// <param name="Detail">What is wrong with it.</param>
public sealed record HistoryFaultDocument(long Row, string? Position, string Detail);
