using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Requests that a node be fenced. If no response arrives, repeat it with the same <c>Idempotency-Key</c>.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceRequest
{
    /// <summary>The reason, recorded in the ledger. Required, at most 512 characters.</summary>
    public string? Reason { get; init; }

    /// <summary>The requester, recorded in the ledger; at most 128 characters. Default: <c>operator</c>.</summary>
    public string? Who { get; init; }

    /// <summary><c>reboot</c> (the default: off, observe off, on) or <c>off</c>.</summary>
    public FenceKind? Kind { get; init; }

    /// <summary>The incarnation to fence, from <c>GET /v1/nodes/{name}</c>. If the node has a newer one, nothing is done. Default: the current one.</summary>
    public ulong? Incarnation { get; init; }

    /// <summary>
    /// A log index, such as the first part of an event's position. If this incarnation was already fenced at or after it, that
    /// operation is returned and nothing is repeated. By default any fence of this incarnation counts, from feature level 14 on.
    /// </summary>
    public ulong? TolerateSince { get; init; }

    /// <summary>Set it to false to be refused if the node runs and no fence device is ready for it. Default: true.</summary>
    public bool? Force { get; init; }
}
