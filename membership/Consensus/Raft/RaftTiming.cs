namespace Cluster.Consensus;

/// <summary>How patient a node is with its leader, how often it shows that it lives when it leads, and how far it trusts the clocks of others. All durations are by the local clock.</summary>
/// <param name="HeartbeatInterval">How often a leader shows that it lives.</param>
/// <param name="ElectionTimeoutMin">
/// The node's patience: how long after it heard the leader it helps nobody else to lead. Elections start after a random silence between this and
/// <paramref name="ElectionTimeoutMax"/>.
/// </param>
/// <param name="ElectionTimeoutMax">The greatest silence before an election.</param>
/// <param name="ClockRateBound">
/// The greatest ratio between the rates of two clocks in the cluster. What a leader has counted on by the former bound it goes on counting on, for one patience of its
/// voters at most: a bound is raised before the clocks run further apart.
/// </param>
public sealed record RaftTiming(TimeSpan HeartbeatInterval, TimeSpan ElectionTimeoutMin, TimeSpan ElectionTimeoutMax, double ClockRateBound);
