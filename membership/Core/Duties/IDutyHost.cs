using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What a duty sees of its <see cref="ClusterNode"/>, including what the duties before it have just changed.</summary>
internal interface IDutyHost
{
    NodeEffects Effects { get; }

    Incarnation Incarnation { get; }

    /// <summary>The present incarnation, or the one that is being resumed.</summary>
    Incarnation LocalIncarnation => Incarnation;

    /// <summary>What the state knows of this node while it is a member; null otherwise.</summary>
    NodeRecord? Member { get; }

    bool IsResuming { get; }

    bool HasLeft { get; }

    MonotonicTime LeaseDeadline { get; }

    MonotonicTime LeaderSpokeAt { get; }

    LogStall? Stall { get; }

    /// <summary>Whether requests of this node wait to be decided.</summary>
    bool HasRequests { get; }

    /// <summary>Brings a command to the leader, and returns the number that <see cref="IDuty.Answered"/> will get.</summary>
    Func<Command, ulong> Submit { get; }

    bool IsQuorate(MonotonicTime now);

    bool KnowsOfQuorum(MonotonicTime now);

    /// <summary>Whether this node holds a lease, and reports can be committed.</summary>
    bool IsCurrent(MonotonicTime now);

    /// <summary>Gives an order to the fence agents, and has its outcome judged (S9).</summary>
    void Order(FenceOrder order, MonotonicTime now);
}
