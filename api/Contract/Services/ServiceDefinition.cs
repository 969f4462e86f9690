namespace Cluster.Api.Contract;

/// <summary>What operators have asked of a service.</summary>
public sealed record ServiceDefinition
{
    /// <summary>What it consists of, and its policies.</summary>
    public required ServiceSpec Spec { get; init; }

    /// <summary>False from a stop until the next start or move.</summary>
    public required bool Enabled { get; init; }

    /// <summary>Grows with each change, start and move. Failures of earlier rounds keep no node from running it.</summary>
    public required ulong Round { get; init; }

    /// <summary>The round in which its resources last changed.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The target of the move that began this round. It counts until a node has claimed the service.</summary>
    public string? MoveTo { get; init; }
}
