using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>A node at which the replicated log does not advance, and why.</summary>
public readonly record struct StalledNode(NodeId Node, LogStallCause Cause);
