using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Tells the cluster by which watchdog this life is guarded, where its join could not: it joined before the cluster had reached the feature level that knows of guards.
/// It also reports a guard that has changed since the join.
/// </summary>
internal sealed class GuardTeller(MembershipOptions options, ClusterState state) : IDuty
{
    private static readonly TimeSpan s_sayAgain = TimeSpan.FromSeconds(1);
    private MonotonicTime _sayAgainAt = MonotonicTime.DistantPast;

    public TimeSpan Guard { get; set; } = options.SelfFencing;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NodeRecord? own = host.Member;
        uint guard = (uint)Math.Ceiling(Guard.TotalMilliseconds);
        if (own is null || state.FeatureLevel < FeatureLevels.Fencing || now < _sayAgainAt || own.BaseGuard.TotalMilliseconds == guard)
        {
            return;
        }

        _sayAgainAt = now + s_sayAgain;
        host.Submit(new Command
        {
            RequiredLevel = FeatureLevels.Fencing,
            NodeGuard = new NodeGuard { Node = own.Id.Value, Incarnation = own.Incarnation.Value, SelfFencingMs = guard },
        });
    }
}
