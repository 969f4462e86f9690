using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Ends local stays in groups when this node has known of no quorum for so long as the settings say. Until then, and with <see cref="NoQuorumPolicy.Freeze"/>
/// for ever, lock managers keep what they hold and grant nothing. A process that was stalled counts anew: it could not hear the quorum that there may be (L3).
/// </summary>
internal sealed class NoQuorumStop(SettingsInForce settings, MembershipOptions options) : IDuty
{
    private MonotonicTime? _since;
    private MonotonicTime? _revertedAt;

    /// <summary>True once stays were ended, until there is a quorum again.</summary>
    public bool IsStopped { get; private set; }

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _since = _since is null ? null : now;

    /// <summary>
    /// Ends the stays until there is a new lease. Their members remember locks that they may have released since, so a new lease
    /// of the same incarnation must not serve them (S8).
    /// </summary>
    public void Reverted(IDutyHost host, MonotonicTime now)
    {
        if (host.Member is not null || host.IsResuming)
        {
            (IsStopped, _revertedAt) = (true, now);
            host.Effects.StaysEnded = "this virtual machine was reverted or cloned; release everything, and join again";
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        bool knowsOfQuorum = host.KnowsOfQuorum(now) && !(host.LeaseDeadline <= _revertedAt);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.IgnoreNoQuorum))
        {
            knowsOfQuorum = true;
        }

        if (knowsOfQuorum || (host.Member is null && !host.IsResuming))
        {
            (_since, _revertedAt) = (null, null);
            IsStopped = false;
            return;
        }

        _since ??= now;
        QuorumPolicy policy = settings.Values.Quorum;

        // Maintenance does not extend this: a node that is cut off would never learn of its end.
        TimeSpan limit = new(Math.Max(policy.NoQuorumStopAfter.Ticks, settings.Timing.Tolerance.Ticks));
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.StopWithinTolerance))
        {
            limit = policy.NoQuorumStopAfter;
        }

        if (policy.NoQuorum == NoQuorumPolicy.Stop && !IsStopped && now - _since.Value > limit)
        {
            IsStopped = true;
            host.Effects.StaysEnded = string.Create(
                CultureInfo.InvariantCulture,
                $"this node has had no quorum for {limit.TotalSeconds:0.#} s; ")
                + "release everything, and join again when quorum is back";
        }
    }
}
