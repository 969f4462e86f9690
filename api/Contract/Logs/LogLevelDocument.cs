namespace Cluster.Api.Contract;

/// <summary>The log level of one node's daemon.</summary>
/// <param name="Node">The answering node; the level applies only to it.</param>
/// <param name="Level">The current level.</param>
/// <param name="Configured">The configured level, which applies again when the daemon restarts.</param>
/// <param name="Until">When it reverts to the configured level; if absent, at the next restart.</param>
public sealed record LogLevelDocument(string Node, LogThreshold Level, LogThreshold Configured, DateTime? Until = null);
