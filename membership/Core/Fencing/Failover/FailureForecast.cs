namespace Cluster.Membership;

/// <summary>What one failure would lead to. It refers to no state, so any thread may read it.</summary>
/// <param name="Lost">The node that the cluster loses. In a cut between two nodes that may be the peer.</param>
public sealed record FailureForecast(string Lost)
{
    /// <summary>Whether the other nodes have a quorum afterwards.</summary>
    public bool KeepsQuorum { get; init; }

    /// <summary>The silence after which the others act without an operator; null if they never do.</summary>
    public TimeSpan? Silence { get; init; }

    /// <summary>The levels that would succeed, in their order.</summary>
    public IReadOnlyList<ExpectedFence> Fences { get; init; } = [];

    /// <summary>The first of these after which no lock and no pod waits; null if there is none.</summary>
    public ExpectedFence? Proof { get; init; }

    /// <summary>Why the quorum, locks or pods would wait for an operator; null if none would.</summary>
    public FailoverObstacle? Obstacle { get; init; }

    /// <summary>Why no level would succeed; null if one would, or if the node needs none.</summary>
    public FailoverObstacle? NoFence { get; init; }

    /// <summary>Why a service on the lost node would wait for an operator; null if it would be free to move.</summary>
    public FailoverObstacle? ObstacleOf(string service) =>
        NoFence ?? FailoverRules.OfService(service, Fences.Select(fence => fence.Means));

    /// <summary>The level after which a service on the lost node is free to move; null if there is none.</summary>
    public ExpectedFence? ProofFor(string service) =>
        Fences.FirstOrDefault(fence => FailoverRules.OfService(service, [fence.Means]) is null);
}
