namespace Cluster.Api.Contract;

/// <summary>One path to another node.</summary>
public sealed record PathDocument
{
    /// <summary>The address that it leads to, as host:port.</summary>
    public required string Address { get; init; }

    /// <summary>Whether the connection for votes and similar messages is up.</summary>
    public required bool Connected { get; init; }

    /// <summary>Whether it carries the traffic that uses only one path. Heartbeats, leases, probes and votes use all paths.</summary>
    public required bool Used { get; init; }

    /// <summary>Milliseconds since the peer is known to have received a heartbeat over it; absent if never, e.g. between nodes that exchange no messages.</summary>
    public long? LastHeardMs { get; init; }

    /// <summary>The round-trip time in microseconds; absent if unknown.</summary>
    public long? RoundTripMicros { get; init; }

    /// <summary>Bytes sent over it.</summary>
    public required long BytesSent { get; init; }

    /// <summary>The number of connections made.</summary>
    public required long Connects { get; init; }

    /// <summary>Messages that were dropped here, or that the operating system refused.</summary>
    public required long Errors { get; init; }

    /// <summary>Why the last connection or attempt ended; absent before the first.</summary>
    public string? LastError { get; init; }
}
