using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>An operator's decision to hold the feature level, or to let it rise.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record UpgradeRequest
{
    /// <summary>Who decides it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }
}
