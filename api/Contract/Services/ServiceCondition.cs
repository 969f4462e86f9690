using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>What one node's supervisor reports of a service.</summary>
public sealed record ServiceCondition
{
    /// <summary>The state of the service on that node.</summary>
    public required ServicePhase Phase { get; init; }

    /// <summary>The revision of the resources that it has checked.</summary>
    public required ulong Revision { get; init; }

    /// <summary>The round in which the node last claimed the service; 0 if it never has.</summary>
    public ulong HeldRound { get; init; }

    /// <summary>The round in which the node last gave up on the service; 0 if it never has.</summary>
    public ulong FailedRound { get; init; }

    /// <summary>True from a start until every resource has passed a check; absent otherwise.</summary>
    public bool? Unchecked { get; init; }

    /// <summary>The recent restarts on that node.</summary>
    public int Restarts { get; init; }

    /// <summary>The last failure, while it matters.</summary>
    public string? Problem { get; init; }
}

/// <summary>The state of a service on one node.</summary>
[JsonConverter(typeof(KebabCaseConverter<ServicePhase>))]
public enum ServicePhase
{
    /// <summary>No resource runs.</summary>
    Stopped,

    /// <summary>A resource may run although the node does not hold the service. The node adopts or stops it.</summary>
    Found,

    /// <summary>The node holds the service, and not all resources run yet.</summary>
    Starting,

    /// <summary>All resources run.</summary>
    Running,

    /// <summary>The node is stopping it.</summary>
    Stopping,

    /// <summary>A stop has failed.</summary>
    Blocked,
}
