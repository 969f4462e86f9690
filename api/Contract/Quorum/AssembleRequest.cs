using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>
/// An operator's decision to end wait-for-all and continue without the missing nodes. If one of them is running but cut off,
/// both sides may act independently until it is fenced: check the machines first.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record AssembleRequest
{
    /// <summary>Who decides it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The cluster's id, as a typed confirmation. Required.</summary>
    public string? Cluster { get; init; }
}
