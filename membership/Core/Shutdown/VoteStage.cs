namespace Cluster.Membership;

/// <summary>Whether the daemon of a node that has left may exit.</summary>
public enum VoteStage
{
    /// <summary>It may: no member needs its vote.</summary>
    Spared,

    /// <summary>It may: the members have taken over the votes, and the next start needs those members.</summary>
    HandedOver,

    /// <summary>It has waited in vain, and members that need quorum lose it.</summary>
    Abandoned,

    /// <summary>Not yet: members need its vote in order to leave.</summary>
    Voting,

    /// <summary>Not yet: the other nodes may still have to learn of the last commit.</summary>
    Settling,
}
