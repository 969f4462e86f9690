using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// A node that is cut off does not learn that it was declared down, and that groups which accept an expired lease have gone on.
/// It assumes so when its lease is overdue. No promise of safety rests on that.
/// </summary>
internal static class OverdueLease
{
    /// <summary>How long after its deadline the lease is overdue; null if no group can go on without this node.</summary>
    public static TimeSpan? After(NodeId self, ClusterState state, ClusterSettings settings, ClusterConfiguration voters)
    {
        NodeId partner = voters.PartnerOf(self);
        bool isNeeded = partner.IsNone ? voters.HasMajorityInAnyHalf(self) : !voters.HasMajorityInAnyHalf(partner);
        if (state.FeatureLevel < FeatureLevels.Tolerance || (isNeeded && !voters.IsJoint))
        {
            return null;
        }

        // Another node's restart may take the quorum away for its grace.
        long grace = state.Nodes.Aggregate(0L, (max, node) => node.IsRestarting ? Math.Max(max, node.RestartGrace.Ticks) : max);
        return new TimeSpan(grace + Math.Max(settings.Quorum.NoQuorumStopAfter.Ticks, settings.Timing.Tolerance.Ticks));
    }
}
