using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>An attempt of one of two nodes to switch its silent peer off. Without quorum, only this daemon knows of it.</summary>
/// <param name="Executor">This node.</param>
/// <param name="Target">The peer.</param>
/// <param name="Number">The number of its intent.</param>
/// <param name="Level">The level and its devices.</param>
/// <param name="StartedAtUnixMs">When it was ordered.</param>
public sealed record PairAttempt(NodeId Executor, NodeId Target, uint Number, FenceLevel Level, long StartedAtUnixMs)
{
    /// <summary>What its agents reported; null until they have.</summary>
    public AttemptOutcome? Outcome { get; init; }
}
