using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>How long a node whose kubelet answers stays suspect. Meanwhile it defers the generations of its groups.</summary>
internal static class AbsenceLimit
{
    /// <summary>Pods that are replaced together return at their own pace, like machines that boot together.</summary>
    private const int GracesWhileAwaited = 3;

    /// <summary>Enough for a failed liveness probe, a termination grace and an image pull.</summary>
    private static readonly TimeSpan s_max = TimeSpan.FromMinutes(5);

    public static TimeSpan Of(NodeId node, ClusterState state, MembershipTiming timing)
    {
        TimeSpan awaited = GracesWhileAwaited * timing.StartupGrace;
        return awaited < s_max && state.Groups.Any(group => HoldsUp(node, group)) ? awaited : s_max;
    }

    /// <summary>
    /// Whether a recovery that the present members need waits for the node. A join needs none for them, and a group that takes
    /// interim generations goes on without a member that has left holders.
    /// </summary>
    private static bool HoldsUp(NodeId node, GroupRecord group) =>
        group.Phase is GroupPhase.Starting or GroupPhase.Stopped
        && (group.Members.Any(each => each.Member.Node == node)
            || group.Departed.Any(gone => gone.Member.Node == node && !gone.Clean
                && (gone.Holders.Count == 0 || !InterimRules.AreTakenBy(group))))
        && (group.Phase == GroupPhase.Starting
            || group.Members.Any(each => each.Member.Node != node && !each.IsNewcomer && each.Acknowledged != group.Generation)
            || group.Departed.Any(gone => gone.Member.Node != node && gone is { Clean: true, WasNewcomer: false }));
}
