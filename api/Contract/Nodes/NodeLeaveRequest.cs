using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Requests a node's graceful leave.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record NodeLeaveRequest
{
    /// <summary>Who asks. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>True: leave even if the remaining nodes lose quorum.</summary>
    public bool? Force { get; init; }
}
