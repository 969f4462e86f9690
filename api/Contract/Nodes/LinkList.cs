namespace Cluster.Api.Contract;

/// <summary>The links from the answering node to its peers.</summary>
/// <param name="Links">One for each peer, ordered by node id.</param>
public sealed record LinkList(IReadOnlyList<LinkDocument> Links);
