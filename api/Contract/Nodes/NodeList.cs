namespace Cluster.Api.Contract;

/// <summary>All configured nodes.</summary>
/// <param name="Nodes">Ordered by id.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record NodeList(IReadOnlyList<NodeDocument> Nodes, string? Next = null);
