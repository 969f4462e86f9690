namespace Cluster.Api.Contract;

/// <summary>All lock spaces.</summary>
/// <param name="Spaces">By name.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record LockSpaceList(IReadOnlyList<LockSpaceDocument> Spaces, string? Next = null);
