using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Tells the cluster by which watchdog this life is guarded, where its join could not: it joined before the cluster had reached the feature level that knows of guards.
/// It also reports a guard that has changed since the join.
/// </summary>
internal sealed class GuardTeller(MembershipOptions options, ClusterState state)
{
    private static readonly TimeSpan s_sayAgain = TimeSpan.FromSeconds(1);
    private MonotonicTime _sayAgainAt = MonotonicTime.DistantPast;

    public TimeSpan Guard { get; set; } = options.SelfFencing;

    /// <param name="now">The time.</param>
    /// <param name="own">What the state knows of this node, while it is a member; null otherwise.</param>
    /// <param name="submit">Brings a command to the leader.</param>
    public void Tick(MonotonicTime now, NodeRecord? own, Func<Command, ulong> submit)
    {
        uint guard = (uint)Math.Ceiling(Guard.TotalMilliseconds);
        if (own is null || state.FeatureLevel < FeatureLevels.Fencing || now < _sayAgainAt || own.BaseGuard.TotalMilliseconds == guard)
        {
            return;
        }

        _sayAgainAt = now + s_sayAgain;
        submit(new Command
        {
            RequiredLevel = FeatureLevels.Fencing,
            NodeGuard = new NodeGuard { Node = own.Id.Value, Incarnation = own.Incarnation.Value, SelfFencingMs = guard },
        });
    }
}
