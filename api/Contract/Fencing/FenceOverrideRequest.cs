using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Allows a held fence operation to proceed, once.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceOverrideRequest
{
    /// <summary>Who overrides the hold, recorded in the ledger. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The reason, recorded in the ledger. Required, at most 512 characters.</summary>
    public string? Reason { get; init; }
}
