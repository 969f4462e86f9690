namespace Cluster.Tests.Support.Matrix;

/// <summary>A cluster at one moment after the work and the fault.</summary>
/// <param name="Machines">The machines of the cluster, without those that were removed.</param>
public sealed record Observation(IReadOnlyList<MachineObservation> Machines)
{
    /// <summary>The machines that were removed. One may have won a fence race before.</summary>
    public IReadOnlyList<MachineObservation> Removed { get; init; } = [];

    /// <summary>The cluster was set up in two-node mode, and has two machines.</summary>
    public bool IsTwoNode { get; init; }

    /// <summary>The settings ask for wait-for-all, as two-node mode still does after a third node was added.</summary>
    public bool WaitsForAll { get; init; }

    /// <summary>An upgrade is half done, so the rules of feature level 12 still hold.</summary>
    public bool IsAtOldLevel { get; init; }

    /// <summary>The operator has shut the cluster down, so that nothing has to work.</summary>
    public bool IsShutDown { get; init; }

    /// <summary>What a command claimed that was not so; null if all answers were true. A refusal is a true answer.</summary>
    public string? FalseAnswer { get; init; }

    /// <summary>The command that has not ended; null if all have.</summary>
    public string? Unanswered { get; init; }

    /// <summary>The service has run on two machines at once.</summary>
    public bool ServiceRanTwice { get; init; }
}
