namespace Cluster.Fencing;

/// <summary>How long an action takes because of the agent's own delays and timeouts.</summary>
/// <param name="Minimum">With a shorter deadline the action can't succeed: the agent is still waiting when it is stopped.</param>
/// <param name="Recommended">A deadline that also covers the agent's timeouts. Zero if the usual deadline does.</param>
/// <param name="Cause">The parameters that take the time, for messages: <c>'delay' is 15 s</c>.</param>
public sealed record FenceActionTime(TimeSpan Minimum, TimeSpan Recommended, string Cause);
