using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Requests that a node's fence devices unfence it or power it on. This proves nothing about the node.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record UnfenceRequest
{
    /// <summary>The reason, recorded in the ledger. Required, at most 512 characters.</summary>
    public string? Reason { get; init; }
}
