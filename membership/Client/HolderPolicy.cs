namespace Cluster.Client;

/// <summary>What becomes of a holder that does not let go.</summary>
/// <param name="Action">What the daemon does.</param>
/// <param name="Timeout">How long after the member's end, or after the holder's eviction; at most a day.</param>
public sealed record HolderPolicy(LateHolder Action, TimeSpan Timeout);
