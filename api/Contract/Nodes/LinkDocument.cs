namespace Cluster.Api.Contract;

/// <summary>The link from the answering node to a peer.</summary>
public sealed record LinkDocument
{
    /// <summary>The other node's name.</summary>
    public required string Node { get; init; }

    /// <summary>Whether the connection for votes and similar messages is up, over any path.</summary>
    public required bool Connected { get; init; }

    /// <summary>Whether the peer's connection to the answering node is up.</summary>
    public required bool Heard { get; init; }

    /// <summary>Messages received from the peer.</summary>
    public required long MessagesReceived { get; init; }

    /// <summary>Heartbeats and similar messages received as single datagrams, over all paths.</summary>
    public required long PulsesReceived { get; init; }

    /// <summary>The paths, one for each address of the other node, the preferred one first.</summary>
    public required IReadOnlyList<PathDocument> Paths { get; init; }
}
