namespace Cluster.Api.Contract;

/// <summary>What one of two nodes has tried against its silent peer. The ledger can't hold it before there is quorum.</summary>
/// <param name="Node">The peer's name.</param>
/// <param name="Attempts">The newest 20 attempts, in order.</param>
public sealed record UnrecordedFenceDocument(string Node, IReadOnlyList<FenceAttemptDocument> Attempts);
