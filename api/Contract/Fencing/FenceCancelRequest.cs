using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Withdraws a fence operation that has not stopped its target.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceCancelRequest
{
    /// <summary>Who cancels it, recorded in the ledger. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The reason, recorded in the ledger; at most 512 characters.</summary>
    public string? Reason { get; init; }
}
