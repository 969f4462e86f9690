using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's care for the feature level: proposes to raise it when every member understands more than is used. It goes to
/// <see cref="FeatureLevels.Baseline"/> at once. Before it goes further, nodes that have not joined yet get the startup grace to
/// say what they understand; one that comes later must understand what is used by then.
/// </summary>
internal sealed class FeatureSteward(
    MembershipOptions options, SettingsInForce settings, ClusterState state, DutyLog log, LeaseGrantor grantor) : IDuty
{
    private static readonly TimeSpan s_maxWaitForLog = TimeSpan.FromSeconds(10);
    private readonly Proposal _proposal = new(log);
    private MonotonicTime? _dueSince;
    private uint _proposed;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (state.FeatureLevel >= options.FeatureLevel || !grantor.MayGrant(now))
        {
            return;
        }

        uint level = Math.Min(state.CommonFeatureLevel, options.FeatureLevel);
        level = IsForming(now) ? Math.Min(level, FeatureLevels.Baseline) : level;

        // A daemon that restarts may be going back to the older release.
        bool isDue = level > state.FeatureLevel && !state.Nodes.Any(node => node.IsRestarting);
        _dueSince = isDue ? _dueSince ?? now : null;
        if (_dueSince is not { } since || (level <= _proposed && !_proposal.IsDue(now)) || WaitsForLog(now - since))
        {
            return;
        }

        _proposed = level;
        FeatureRaise raise = new() { Level = level };
        if (level >= FeatureLevels.Membership && state.FeatureLevel < FeatureLevels.Membership)
        {
            raise.Founders.AddRange(state.Founders());
        }

        _proposal.Propose(new Command { FeatureRaise = raise }, now);
    }

    /// <summary>An entry that is not applied yet may be a restart or a hold. A busy log only delays the raise.</summary>
    private bool WaitsForLog(TimeSpan waited) =>
        state.FeatureLevel >= FeatureLevels.Restarts && log.Status.LastIndex > state.AppliedIndex && waited < s_maxWaitForLog;

    private bool IsForming(MonotonicTime now) =>
        now < log.Status.LeaderSince + settings.Timing.StartupGrace && state.Nodes.Any(node => node.State == NodeLifeState.Absent);
}
