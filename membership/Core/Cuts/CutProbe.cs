using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Asks the shell whether a connection gets through to a lock manager's port on another node.</summary>
/// <param name="Node">That node.</param>
/// <param name="Endpoint">As in the lock manager's join.</param>
/// <param name="NodeAddresses">The node's addresses, each of which may lead to that port too.</param>
/// <param name="MustAccept">A lock manager listens there, so a refusal comes from a firewall. Otherwise it is an answer.</param>
public sealed record CutProbe(NodeId Node, string Endpoint, IReadOnlyList<string> NodeAddresses, bool MustAccept);
