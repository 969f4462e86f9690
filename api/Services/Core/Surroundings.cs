using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Planning.Supervision;

/// <summary>What all services of a node go by in one step.</summary>
/// <param name="List">The newest that the node has read.</param>
/// <param name="Host">This node in it.</param>
/// <param name="Now">The time.</param>
/// <param name="WithoutLease">For how long the node has had no lease; null while it has one.</param>
/// <param name="IsLeaving">Whether the supervisor stops for good.</param>
internal sealed record Surroundings(
    ServiceList List, ServiceHostDocument Host, MonotonicTime Now, TimeSpan? WithoutLease, bool IsLeaving)
{
    /// <summary>A daemon of release 0.8.0 drops what a report says of retries and conditions.</summary>
    public bool HasOlderDaemon => List.FeatureLevel is null;
}
