using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>
/// A manual confirmation that a node is stopped. Confirming a node that is still running destroys data: check the machine
/// first.
/// </summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ConfirmFencedRequest
{
    /// <summary>Who confirms it, recorded in the ledger. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>How that person verified it. At most 512 characters.</summary>
    public string? Note { get; init; }

    /// <summary>The node's name again, as a typed confirmation. Required.</summary>
    public string? Node { get; init; }

    /// <summary>The incarnation that is stopped. If given, the confirmation is refused when the node has a newer incarnation.</summary>
    public ulong? Incarnation { get; init; }
}
