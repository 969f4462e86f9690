namespace Cluster.Api.Contract;

/// <summary>What a check of part of the archive's chain found.</summary>
/// <param name="FirstRow">The first row of the archive; older ones were deleted, as its retention says.</param>
/// <param name="LastRow">The newest row of the archive.</param>
/// <param name="CheckedThrough">Rows up to here are good, as far as this and the checks before it have seen.</param>
/// <param name="Next">What to pass as <c>cursor</c> for the rest; absent when the check is over.</param>
/// <param name="Bad">The first row that is not as it was written; absent when all are good.</param>
public sealed record HistoryCheckDocument(long FirstRow, long LastRow, long CheckedThrough, string? Next, HistoryFaultDocument? Bad);

/// <summary>A row that is not as it was written.</summary>
/// <param name="Row">Its number.</param>
/// <param name="Position">Where it stands in the cluster's order; absent when the row is not there.</param>
/// <param name="Detail">What is wrong with it.</param>
public sealed record HistoryFaultDocument(long Row, string? Position, string Detail);
