using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A message of the membership core.</summary>
public abstract record MembershipMessage(NodeId From, NodeId To) : PeerMessage(From, To);

/// <summary>
/// A member asks for its lease. <paramref name="Stamp"/> is the sender's own clock when it asked; it means nothing to anybody else.
/// </summary>
/// <param name="From">The member.</param>
/// <param name="To">The leader.</param>
/// <param name="Incarnation">The member's life that asks.</param>
/// <param name="Stamp">The sender's own clock.</param>
/// <param name="Term">The term in which the sender heard the leader that it asks: it was sent after that leader was elected. Zero from builds that do not say it.</param>
public sealed record LeaseRequest(NodeId From, NodeId To, Incarnation Incarnation, MonotonicTime Stamp, Term Term)
    : MembershipMessage(From, To)
{
    /// <summary>Why the sender has not renewed its lease in time, as far as it knows. From feature level 12 on.</summary>
    public SilenceCause Cause { get; init; }
}

/// <summary>The leader grants: the lease ends at <paramref name="Stamp"/> + <paramref name="Duration"/> by the holder's own clock.</summary>
/// <param name="From">The leader.</param>
/// <param name="To">The holder.</param>
/// <param name="Incarnation">The holder's life that the grant is for.</param>
/// <param name="Stamp">The stamp of the request.</param>
/// <param name="GrantorIncarnation">The leader's own life, so that its members know it to be alive should it fall silent.</param>
/// <param name="Duration">
/// The length of the lease in the settings that the leader goes by, which the holder may not know yet or not go by any more. Zero from builds that know of no
/// settings: what the holder itself is configured with.
/// </param>
public sealed record LeaseGrant(
    NodeId From,
    NodeId To,
    Incarnation Incarnation,
    MonotonicTime Stamp,
    Incarnation GrantorIncarnation,
    TimeSpan Duration = default) : MembershipMessage(From, To);

/// <summary>The leader asks another member whether it can reach a silent node.</summary>
public sealed record ProbeRequest(NodeId From, NodeId To, NodeId Target, ulong Probe) : MembershipMessage(From, To)
{
    /// <summary>What the leader has counted against the target. From feature level 12 on.</summary>
    public SilenceCount? Count { get; init; }
}

/// <summary>A prober asks the silent node for a sign of life, on behalf of <paramref name="Origin"/>.</summary>
public sealed record Ping(NodeId From, NodeId To, NodeId Origin, ulong Probe) : MembershipMessage(From, To);

/// <summary>A sign of life.</summary>
public sealed record Pong(NodeId From, NodeId To, NodeId Origin, ulong Probe, Incarnation Incarnation)
    : MembershipMessage(From, To)
{
    /// <summary>The boot of the answering machine; empty from builds that do not report it.</summary>
    public string BootId { get; init; } = "";
}

/// <summary>The prober tells the leader that the silent node answered.</summary>
public sealed record ProbeAnswer(NodeId From, NodeId To, NodeId Target, ulong Probe, Incarnation Incarnation)
    : MembershipMessage(From, To);
