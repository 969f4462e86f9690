using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A member's side of the lease: asks for it again and again and keeps its end, by this machine's clock.</summary>
internal sealed class LeaseHolder(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, MembershipMutations mutations,
    LeaseGrantor grantor) : IDuty
{
    private MonotonicTime _askedAt = MonotonicTime.DistantPast;
    private MonotonicTime _revertedAt = MonotonicTime.DistantPast;
    private (TimeSpan Sum, MonotonicTime Until) _stalls = (TimeSpan.Zero, MonotonicTime.DistantPast);

    /// <summary>When the lease ends.</summary>
    public MonotonicTime Deadline { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>
    /// The stamp of the newest grant: the leader has seen it, and grants only while a majority is behind it. It can't be told from <see cref="Deadline"/>, as leases of different length may have
    /// been granted.
    /// </summary>
    public MonotonicTime GrantedAsOf { get; private set; } = MonotonicTime.DistantPast;

    private TimeSpan StalledSinceGrant => GrantedAsOf < _stalls.Until ? _stalls.Sum : TimeSpan.Zero;

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _stalls = (StalledSinceGrant + gap, now);

    /// <summary>A new life begins without a lease.</summary>
    public void Reset() => (Deadline, GrantedAsOf) = (MonotonicTime.DistantPast, MonotonicTime.DistantPast);

    /// <summary>The clock has been set back, so no stamp from before counts any more (S2).</summary>
    public void Reverted(MonotonicTime now) => (Deadline, _revertedAt) = (Deadline < now ? Deadline : now, now);

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        Incarnation incarnation = host.Incarnation;
        if (incarnation == Incarnation.None || host.Member is not { } own)
        {
            return;
        }

        ReplicatedLogStatus status = log.Status;
        if (status.IsLeader)
        {
            // A majority acknowledged this leader as of ConfirmedAt, so a later leader waits a whole lease from after that.
            if (grantor.MayGrant(now) && grantor.Deserves(own, incarnation) && status.ConfirmedAt > _revertedAt)
            {
                Deadline = MonotonicTime.Max(Deadline, status.ConfirmedAt + settings.Timing.Lease);
                GrantedAsOf = MonotonicTime.Max(GrantedAsOf, status.ConfirmedAt);
            }
        }
        else if (!status.Leader.IsNone && IsTimeToAsk(now, isAnswering: host.LeaderSpokeAt == now))
        {
            _askedAt = now;
            host.Effects.Messages.Add(
                new LeaseRequest(self, status.Leader, incarnation, now, status.Term) { Cause = WhyLate(own, now) });
        }
    }

    public void Receive(LeaseGrant grant, Incarnation incarnation, MonotonicTime now)
    {
        if (incarnation != Incarnation.None && grant.Incarnation == incarnation && grant.Stamp <= now && grant.Stamp > _revertedAt)
        {
            // A shorter one does not take back what was granted before: the leader waits for the longer.
            TimeSpan lease = grant.Duration > TimeSpan.Zero ? grant.Duration : settings.Timing.Lease;
            MonotonicTime from = grant.Stamp;
            if (Mutants.IsOn(mutations, MembershipMutations.CountLeaseFromArrival))
            {
                from = now;
            }

            Deadline = MonotonicTime.Max(Deadline, from + lease);
            GrantedAsOf = MonotonicTime.Max(GrantedAsOf, grant.Stamp);
        }
    }

    private SilenceCause WhyLate(NodeRecord own, MonotonicTime now)
    {
        TimeSpan age = now - GrantedAsOf;
        if (state.FeatureLevel < FeatureLevels.Tolerance || age <= settings.Timing.Lease / 2)
        {
            return SilenceCause.Unknown;
        }

        if (GrantedAsOf == MonotonicTime.DistantPast)
        {
            return own is { Resumptions: > 0, IsRestarting: false } ? SilenceCause.Crash : SilenceCause.Unknown;
        }

        return StalledSinceGrant >= age / 2 ? SilenceCause.Pause : SilenceCause.Network;
    }

    /// <summary>
    /// Once the lease is old enough, then again and again until it is prolonged: a new leader refuses the first request, as it grants only when its own first entry is on a majority's disks.
    /// With the answer to a heartbeat, so that both arrive together and an idle leader is woken once; by itself only where none comes.
    /// </summary>
    private bool IsTimeToAsk(MonotonicTime now, bool isAnswering)
    {
        TimeSpan beat = settings.Timing.HeartbeatInterval;
        TimeSpan late = isAnswering ? -beat / 4 : beat / 4;
        return now >= GrantedAsOf + settings.Timing.LeaseRenewal + late && now >= _askedAt + beat + late;
    }
}
