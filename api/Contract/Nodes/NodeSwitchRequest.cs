using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Starts or ends a node's draining or maintenance.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record NodeSwitchRequest
{
    /// <summary>Who asks. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>True starts it, false ends it. Default: true.</summary>
    public bool? On { get; init; }
}
