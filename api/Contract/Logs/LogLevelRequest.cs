namespace Cluster.Api.Contract;

/// <summary>Changes the log level of one node's daemon.</summary>
public sealed record LogLevelRequest
{
    /// <summary>The minimum log level. Required.</summary>
    public LogThreshold? Level { get; init; }

    /// <summary>Revert to the configured level after this many minutes, 1 to 1440. Default: when the daemon restarts.</summary>
    public int? Minutes { get; init; }
}
