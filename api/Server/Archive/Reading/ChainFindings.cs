using Cluster.Api.Archive.Records;

namespace Cluster.Api.Archive.Reading;

/// <summary>What a check of part of the chain found.</summary>
/// <param name="FirstRow">The first row that the archive should have.</param>
/// <param name="LastRow">The newest row that it should have.</param>
/// <param name="Place">How far the rows are good.</param>
/// <param name="IsOver">Whether no rows are left to check.</param>
/// <param name="Bad">The first row that is not as it was written; null when there is none so far.</param>
public sealed record ChainFindings(long FirstRow, long LastRow, ChainPlace Place, bool IsOver, BadRow? Bad);

/// <summary>A row that is not as it was written.</summary>
/// <param name="Row">Its number.</param>
/// <param name="Position">What it says of its place; null when it is not there.</param>
/// <param name="Detail">What is wrong, as the end of a sentence about the row.</param>
public sealed record BadRow(long Row, HistoryPosition? Position, string Detail);
