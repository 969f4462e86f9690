namespace Cluster.Api.Contract;

/// <summary>A cut between the lock managers of two nodes that are up. One stays out of their groups while it lasts.</summary>
/// <param name="Node">The node that has given way.</param>
/// <param name="Peer">The node that it is cut off from.</param>
/// <param name="Since">When it gave way (UTC).</param>
/// <param name="Groups">The groups that it has lost; empty if only its join was refused.</param>
/// <param name="Endpoints">The lock managers of either node to which the other can't connect.</param>
public sealed record CutDocument(
    string Node, string Peer, DateTime Since, IReadOnlyList<string> Groups, IReadOnlyList<string> Endpoints);
