namespace Cluster.Api.Contract;

/// <summary>A node has become a member as a new incarnation.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">Its new incarnation.</param>
/// <param name="ApiUrl">Where its REST API is reached.</param>
public sealed record NodeUpData(string Node, ulong Incarnation, string ApiUrl) : EventData;

/// <summary>A node was declared down: its lease has expired by its own clock.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">The incarnation that ended.</param>
/// <param name="Reason">Why.</param>
/// <param name="SilentMs">Milliseconds between the last contact and the proposal, by the leader's clock.</param>
public sealed record NodeDownData(string Node, ulong Incarnation, string Reason, long SilentMs) : EventData;

/// <summary>A node's lease has expired, and the cluster waits for it. It is still up, and keeps what it holds.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">Its incarnation.</param>
/// <param name="SilentMs">Milliseconds between the last contact and the proposal, by the leader's clock.</param>
public sealed record NodeSuspectedData(string Node, ulong Incarnation, long SilentMs) : EventData;

/// <summary>A suspect node is back. The details are absent if it was no near miss, as after an announced restart.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">Its incarnation, which has not changed.</param>
/// <param name="SilentMs">How long it was silent, in milliseconds.</param>
/// <param name="Cause">The likely cause, as in a node's near misses.</param>
/// <param name="AllowedMs">The silence after which it would have been declared down; absent if there was no limit.</param>
public sealed record NodeReturnedData(
    string Node, ulong Incarnation, long? SilentMs = null, string? Cause = null, long? AllowedMs = null) : EventData;

/// <summary>A node has left gracefully.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">The incarnation that ended.</param>
public sealed record NodeLeftData(string Node, ulong Incarnation) : EventData;

/// <summary>A node is proven stopped.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Incarnation">The incarnation that ended.</param>
/// <param name="Evidence">What proves it.</param>
/// <param name="Operation">The fence operation; 0 when there was none.</param>
/// <param name="Who">Who confirmed it manually; absent otherwise.</param>
public sealed record NodeFencedData(string Node, ulong Incarnation, Evidence Evidence, ulong Operation, string? Who) : EventData
{
    /// <summary>Where the confirmation came from; absent otherwise.</summary>
    public string? Whence { get; init; }

    /// <summary>How that person verified it; absent otherwise.</summary>
    public string? Note { get; init; }
}

/// <summary>An event of a kind that this daemon does not know, written by a newer one. Its position is still valid.</summary>
public sealed record UnknownData : EventData;
