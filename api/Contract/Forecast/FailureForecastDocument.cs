namespace Cluster.Api.Contract;

/// <summary>What one failure would lead to.</summary>
public sealed record FailureForecastDocument
{
    /// <summary>The gravest that applies: <c>no-quorum</c>, <c>waits</c>, <c>stops</c> or <c>fails-over</c>.</summary>
    public required string Outcome { get; init; }

    /// <summary>All of this document, in sentences without capitals.</summary>
    public required string Summary { get; init; }

    /// <summary>The node that the cluster loses. In a cut between two nodes that may be the peer.</summary>
    public required string Lost { get; init; }

    /// <summary>Whether the other nodes have a quorum afterwards.</summary>
    public required bool KeepsQuorum { get; init; }

    /// <summary>What the devices would prove.</summary>
    public required Evidence Evidence { get; init; }

    /// <summary>The devices that give that evidence; empty if none would.</summary>
    public required IReadOnlyList<string> Devices { get; init; }

    /// <summary>The member that would use them; absent if there are none, or an election decides it.</summary>
    public string? Executor { get; init; }

    /// <summary>
    /// About how long it takes until locks pass on and services begin to start, in milliseconds, if a device that answers acts at
    /// once; absent if that takes an operator.
    /// </summary>
    public long? AboutMs { get; init; }

    /// <summary>Why the quorum, locks or pods would wait for an operator, and how to avoid that; absent if none would.</summary>
    public FailoverObstacleDocument? Obstacle { get; init; }

    /// <summary>The services that the lost node holds.</summary>
    public required IReadOnlyList<ServiceForecastDocument> Services { get; init; }
}

/// <summary>What would become of a service.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Outcome"><c>fails-over</c>, <c>stops</c> or <c>waits</c>.</param>
public sealed record ServiceForecastDocument(string Name, string Outcome)
{
    /// <summary>Where it would start; absent if it would not.</summary>
    public string? Destination { get; init; }

    /// <summary>Why it would not, and how to avoid that; absent if it would.</summary>
    public FailoverObstacleDocument? Obstacle { get; init; }
}
