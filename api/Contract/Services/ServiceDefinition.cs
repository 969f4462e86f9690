namespace Cluster.Api.Contract;

/// <summary>What operators have asked of a service.</summary>
public sealed record ServiceDefinition
{
    /// <summary>What it consists of, and its policies.</summary>
    public required ServiceSpec Spec { get; init; }

    /// <summary>False from a stop until the next start or move.</summary>
    public required bool Enabled { get; init; }

    /// <summary>Grows with each start and move, and some changes. Failures of earlier rounds keep no node out.</summary>
    public required ulong Round { get; init; }

    /// <summary>Grows when all nodes must probe its resources: they have changed, or were unmanaged.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The target of the move that began this round. It counts until a node has claimed the service.</summary>
    public string? MoveTo { get; init; }

    /// <summary>True while no node is to check, start or stop it; absent otherwise.</summary>
    public bool? Unmanaged { get; init; }

    /// <summary>Grows with each restart that an operator orders; absent before the first.</summary>
    public ulong? Restart { get; init; }

    /// <summary>The <c>apart</c> of its request. Released clients refuse a further key in <c>spec</c>.</summary>
    public IReadOnlyList<string>? Apart { get; init; }

    /// <summary>The resources that were added while it ran. They fail alone until a report has proven this revision.</summary>
    public IReadOnlyList<string>? Added { get; init; }

    /// <summary>The resources that were removed while it ran. Its node stops them, and then has cleared this revision.</summary>
    public IReadOnlyList<ResourceSpec>? Removed { get; init; }
}
