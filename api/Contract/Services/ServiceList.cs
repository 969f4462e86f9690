namespace Cluster.Api.Contract;

/// <summary>All services, and the nodes that could run them, at one moment.</summary>
/// <param name="AnsweredBy">The node that answered.</param>
/// <param name="Index">The last log index that is included.</param>
/// <param name="Services">The services, by name.</param>
/// <param name="Hosts">All nodes, by id.</param>
public sealed record ServiceList(
    string AnsweredBy, ulong Index, IReadOnlyList<ServiceDocument> Services, IReadOnlyList<ServiceHostDocument> Hosts)
{
    /// <summary>The cluster's feature level. Absent before 0.9.0.</summary>
    public uint? FeatureLevel { get; init; }
}

/// <summary>A node as a place for services.</summary>
public sealed record ServiceHostDocument
{
    /// <summary>Its id.</summary>
    public required uint Id { get; init; }

    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>Its newest incarnation.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>False for a drained node and an arbiter.</summary>
    public bool TakesServices { get; init; }

    /// <summary>Whether it has a supervisor that is not known to have ended. A first start waits for its check.</summary>
    public bool Consents { get; init; }

    /// <summary>That supervisor's member id in the group <c>services:supervisors</c>; absent while it is no member.</summary>
    public ulong? Supervisor { get; init; }

    /// <summary>Whether it is up, is not suspect, and has a supervisor or is drained. Absent before 0.10.0.</summary>
    public bool? Responsive { get; init; }

    /// <summary>Whether its fence devices can only cut it off. If it fails, its services then wait for an operator.</summary>
    public bool OnlyFabricFencing { get; init; }

    /// <summary>Why no service starts there now, such as <c>is drained</c>; absent if one can.</summary>
    public string? Unavailable { get; init; }
}
