using Cluster.Consensus;

namespace Cluster.Membership;

// None of these is sent in a healthy cluster, and no promise of safety rests on one. Earlier releases drop them.

/// <summary>The leader publishes a stall, repeatedly while it lasts. It travels as heartbeats do, since the log can't.</summary>
/// <param name="From">The leader.</param>
/// <param name="To">A voter or learner.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="Stall">The stall; null once, when it has ended.</param>
/// <param name="ProbeBytes">If not 0, the receiver is to probe its links to the other voters with so many bytes.</param>
public sealed record StallNotice(NodeId From, NodeId To, Term Term, LogStall? Stall, uint ProbeBytes)
    : MembershipMessage(From, To);

/// <summary>A follower reports what only it can know. It travels as heartbeats do.</summary>
/// <param name="From">The follower.</param>
/// <param name="To">The leader.</param>
/// <param name="Term">The leader's term.</param>
/// <param name="IsDiskHung">Its writes are not synced.</param>
/// <param name="IsForwardingBlocked">Its requests do not reach the leader.</param>
/// <param name="ProbeBytes">The size of the probes that <paramref name="Reached"/> is about.</param>
/// <param name="Reached">The voters with a working disk that have just answered such a probe.</param>
public sealed record StallReport(
    NodeId From, NodeId To, Term Term, bool IsDiskHung, bool IsForwardingBlocked, uint ProbeBytes, IReadOnlyList<NodeId> Reached)
    : MembershipMessage(From, To);

/// <summary>Tests a link. It and its answer travel as log entries do.</summary>
/// <param name="From">The prober.</param>
/// <param name="To">The other end.</param>
/// <param name="Stamp">The prober's clock.</param>
/// <param name="Padding">Gives it its size.</param>
public sealed record LinkProbe(NodeId From, NodeId To, MonotonicTime Stamp, ReadOnlyMemory<byte> Padding)
    : MembershipMessage(From, To);

/// <summary>A <see cref="LinkProbe"/> has arrived.</summary>
/// <param name="From">The other end.</param>
/// <param name="To">The prober.</param>
/// <param name="Stamp">The probe's stamp.</param>
/// <param name="Bytes">The length of its padding.</param>
/// <param name="IsDiskSlow">The sender could not sync a vote in time for an election.</param>
public sealed record LinkProbeAnswer(NodeId From, NodeId To, MonotonicTime Stamp, uint Bytes, bool IsDiskSlow)
    : MembershipMessage(From, To);
