using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>In two-node mode, a node that returns gets its vote back a moment after it has joined.</summary>
internal static class SecondVote
{
    /// <summary>Whether one node decides alone, and a member is about to vote beside it.</summary>
    public static bool IsComing(QuorumPolicy policy, ClusterConfiguration configuration, IEnumerable<NodeRecord> nodes) =>
        policy is { TwoNode: true, VotersWanted: > 1 }
        && (configuration.IsJoint ? configuration.OutgoingVoters : configuration.Voters) is [var only]
        && nodes.Any(each => each.Id != only && each.TakesWork && each.IsHeard);
}
