using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Asks for a fencing drill: the node is drained, fenced through one level, and awaited back on a new boot.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceDrillRequest
{
    /// <summary>The level to prove, 1 to 9. Default: the node's first level.</summary>
    public int? Level { get; init; }

    /// <summary>The reason, recorded in the ledger. At most 400 characters.</summary>
    public string? Reason { get; init; }

    /// <summary>Who asks.</summary>
    public string? Who { get; init; }

    /// <summary>The incarnation that is meant; refused if the node has restarted since.</summary>
    public ulong? Incarnation { get; init; }

    /// <summary>How long lock managers may take to leave the node, 1 to 86400. Default: 120.</summary>
    public int? DrainTimeoutSeconds { get; init; }

    /// <summary>How long the fenced node may take to rejoin, 1 to 86400. Default: 900.</summary>
    public int? BootTimeoutSeconds { get; init; }
}
