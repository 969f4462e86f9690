namespace Cluster.Api.Contract;

/// <summary>All groups.</summary>
/// <param name="Groups">By name.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record GroupList(IReadOnlyList<GroupDocument> Groups, string? Next = null);
