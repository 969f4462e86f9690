using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A supervisor's report to the daemon of its own node.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceReportRequest
{
    /// <summary>The node's incarnation.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The version of the node's last report; 0 if there is none.</summary>
    public required ulong BasedOn { get; init; }

    /// <summary>The version of the definition on which a claim was decided.</summary>
    public required ulong ServiceVersion { get; init; }

    /// <summary>True claims or keeps the service. False releases it, and vouches that every resource has stopped.</summary>
    public required bool Holds { get; init; }

    /// <summary>Asks for the node to be fenced, because a stop has failed.</summary>
    public bool Fence { get; init; }

    /// <summary>The state of the service on the node.</summary>
    public required ServiceCondition Condition { get; init; }
}
