using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>An operator's order for a service, such as a start, a stop or a move.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceOrderRequest
{
    /// <summary>Who does it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>Only for a move: its target. Default: the best other node.</summary>
    public string? Node { get; init; }
}
