using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>The other of two nodes, while this one waits for it. Without its vote, no suspicion can be committed.</summary>
/// <param name="Node">The peer.</param>
/// <param name="Silence">The time since it was last heard.</param>
/// <param name="Allowed">The silence after which this node fences it; null if it will not, as in maintenance.</param>
public readonly record struct SilentPeer(NodeId Node, TimeSpan Silence, TimeSpan? Allowed);
