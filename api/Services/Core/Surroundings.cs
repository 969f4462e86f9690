using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>What all services of a node go by in one step.</summary>
/// <param name="List">The newest that the node has read.</param>
/// <param name="Host">This node in it.</param>
/// <param name="Now">The time.</param>
/// <param name="WithoutLease">For how long the node has had no lease; null while it has one.</param>
/// <param name="Departure">Whether the supervisor stops for good.</param>
/// <param name="IsIdle">Whether the service of this name is known to run nothing on this node.</param>
internal sealed record Surroundings(
    ServiceList List, ServiceHostDocument Host, MonotonicTime Now, TimeSpan? WithoutLease, Departure Departure,
    Func<string, bool> IsIdle)
{
    public bool IsLeaving => Departure != Departure.None;

    /// <summary>Below this level, a daemon may drop what a report says of looks, edits and copies that are left alone.</summary>
    public bool HasRules => List.FeatureLevel >= Membership.FeatureLevels.Rules;

    /// <summary>A daemon of release 0.8.0 drops what a report says of retries and conditions.</summary>
    public bool HasOlderDaemon => List.FeatureLevel is null;
}

/// <summary>What stops for good.</summary>
internal enum Departure
{
    None,
    Supervisor,
    Machine,
}
