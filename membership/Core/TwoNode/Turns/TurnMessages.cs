using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Why one of two nodes should have the first turn, or should not. The greater claim wins.</summary>
public enum TurnClaim
{
    /// <summary>It is drained, is stopping, or can't work for another reason, while its peer can.</summary>
    GivesWay,

    /// <summary>Nothing speaks for or against it: <see cref="FirstTurn"/> decides.</summary>
    None,

    /// <summary>Its peer keeps falling silent, but never for as long as a later turn is away.</summary>
    PeerFlaps,

    /// <summary>Its peer is to be fenced anyway.</summary>
    PeerIsWanted,

    /// <summary>It is to carry out a committed attempt on its peer.</summary>
    HasAttempt,

    /// <summary>A device may still act on an order of this node.</summary>
    HasOrder,
}

/// <summary>What one of two nodes needs of a schedule.</summary>
/// <param name="Claim">Its claim to the first turn.</param>
/// <param name="Length">How long a turn must be for it to try each level once.</param>
/// <param name="KeepsSchedule">False while it still takes its turns as release 0.9.0 does.</param>
public readonly record struct TurnWish(TurnClaim Claim, TimeSpan Length, bool KeepsSchedule);

/// <summary>Names an offer by the process that made it, and by that process's clock.</summary>
public readonly record struct OfferId(ulong Nonce, MonotonicTime At);

/// <summary>The node with the higher number asks for a new schedule, and reports the last offer that it has accepted.</summary>
public sealed record TurnRequest(NodeId From, NodeId To, ulong Question, OfferId Accepted, TurnWish Wish)
    : MembershipMessage(From, To);

/// <summary>The answer: a schedule that begins at the moment in which it was offered.</summary>
public sealed record TurnOffer(NodeId From, NodeId To, ulong Question, OfferId Id, TurnSchedule Schedule)
    : MembershipMessage(From, To);
