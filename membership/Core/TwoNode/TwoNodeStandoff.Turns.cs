using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>When this node wants its silent peer switched off, and when the schedule lets it give that order.</content>
internal sealed partial class TwoNodeStandoff
{
    private uint? _delayMs;

    /// <summary>Whether the peer's silence is watched from the end of its lease.</summary>
    private bool AwaitsPeer => turns.AreKept || released.HasTolerance;

    /// <summary>The peer while it is silent.</summary>
    public SilentPeer? Awaited(MonotonicTime now, Incarnation ownLife)
    {
        if (Missed(now) is not { State: NodeLifeState.Up } peer)
        {
            return null;
        }

        bool isSpared = peer.IsSpared || MayBeBehind || GivesWay(peer) || kubelet.VerdictOn(peer) == KubeletVerdict.Running;
        MonotonicTime at =
            _firstOrderAt > silence.Since ? _firstOrderAt : InTurn(peer, BeforeTurnEnds(peer, Patience(peer)), now);
        bool acts = !isSpared && MayAct(peer.Id, ownLife) && at != MonotonicTime.DistantFuture;
        return new SilentPeer(peer.Id, now - silence.Since, acts ? at - silence.Since : null);
    }

    /// <summary>Whether this node sends nothing, so that its peer continues without it.</summary>
    public bool KeepsSilent(MonotonicTime now) =>
        _retreat.IsSilent
        || YieldsToWorker(now)
        || (!_partner.IsNone && Missed(now) is { } peer && (turns.AreKept ? YieldsTurn(peer, now) : YieldsToReleased(peer, now)));

    /// <summary>This has a limit, because two nodes whose states differ may each take the other for the worker.</summary>
    private bool YieldsToWorker(MonotonicTime now) =>
        MayBeBehind && HasMet(_partner) && Opponent(now) is not null && now < silence.Since + (3 * maintenance.Wait);

    /// <summary>
    /// If this node is only deaf, its messages would keep the peer from using its turn. So it is silent until just before the first
    /// turn that it will use. It speaks through most of a turn that it leaves unused, and to a peer in maintenance, which uses
    /// none. If both were silent, a link that heals would not be noticed.
    /// </summary>
    private bool YieldsTurn(NodeRecord peer, MonotonicTime now)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.SpeakWhileStopping))
        {
            return false;
        }

        MembershipTiming timing = settings.Timing;
        MonotonicTime own = turns.NextStart(peer, silence.Since, TimeSpan.Zero);
        return _phase == Phase.Watching && !peer.IsSpared && own != MonotonicTime.DistantFuture
            && now + (timing.LeaseBound / 2) < own
            && turns.With(peer.Id).NextStart(now, PairTurns.Tolerated(timing) + timing.LeaseBound) > now;
    }

    /// <summary>When the next attempt begins, unless the peer is heard or a limit holds it back.</summary>
    private MonotonicTime ActsAt(NodeRecord peer, MonotonicTime now) =>
        InTurn(peer, MonotonicTime.Max(BeforeTurnEnds(peer, Patience(peer) + Delay(peer)), _notBefore), now);

    /// <summary>
    /// A contact that was too brief to renew the turns restarts the tolerance only as far as the order still fits into its turn.
    /// Otherwise the next turn would let the peer switch this node off, and a hung peer would be fenced minutes later.
    /// The peer still has its whole allowance since the turns began, and no stall of this process counts against it (L5).
    /// </summary>
    private MonotonicTime BeforeTurnEnds(NodeRecord peer, MonotonicTime wanted)
    {
        MonotonicTime agreedAt = turns.With(peer.Id).AgreedAt;
        if (!turns.AreKept || inquiry.PeerSign is not null || NextLevel(peer.Id) is not { } level
            || agreedAt == MonotonicTime.DistantPast || silence.Since < agreedAt + settings.Timing.LeaseBound)
        {
            return wanted;
        }

        // The step is also the time that is left for writing the intent.
        TimeSpan step = TimeSpan.FromMilliseconds(500);
        TimeSpan length = targetLevels.DeadlineOf(level, AttemptAction.SwitchOff, peer.Id) + step;
        TimeSpan allowed = wanted - silence.Since - silence.Stalled + silence.StalledSince(agreedAt);
        MonotonicTime earliest = MonotonicTime.Max(Over(peer.Id), agreedAt + allowed);
        MonotonicTime start = turns.NextStart(peer, earliest, length);
        while (start < wanted && turns.NextStart(peer, start + step, length) == start + step)
        {
            start += step;
        }

        return start < wanted ? start : wanted;
    }

    /// <summary>A peer that has stopped gives no order, and never fences from boot, so then there is no race to decide.</summary>
    private MonotonicTime InTurn(NodeRecord peer, MonotonicTime wanted, MonotonicTime now) =>
        turns.AreKept && inquiry.PeerSign is null && NextLevel(peer.Id) is { } level
            ? turns.NextStart(peer, MonotonicTime.Max(wanted, now), targetLevels.DeadlineOf(level, AttemptAction.SwitchOff, peer.Id))
            : wanted;

    /// <summary>When the peer has used up the silence that it is allowed (L5).</summary>
    private MonotonicTime Patience(NodeRecord peer)
    {
        if (inquiry.PeerSign is not null)
        {
            return Over(peer.Id);
        }

        return turns.AreKept ? Over(peer.Id, silence.Since) + silence.AllowedBeyondLease(peer) : ReleasedPatience(peer);
    }

    /// <summary>Of the first device, before the first attempt; drawn once.</summary>
    private TimeSpan Delay(NodeRecord peer)
    {
        _delayMs ??= LevelsOf(peer.Id) is [var first, ..] ? targetLevels.DrawDelayMs(first, peer.Name) : null;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipDelay))
        {
            return TimeSpan.Zero;
        }

        return _failures == 0 && inquiry.PeerSign is null ? TimeSpan.FromMilliseconds(_delayMs ?? 0) : TimeSpan.Zero;
    }

    /// <summary>The levels are tried in a circle, from the one that has reported the peer as stopped.</summary>
    private FenceLevel? NextLevel(NodeId peer)
    {
        IReadOnlyList<FenceLevel> levels = LevelsOf(peer);
        int first = levels.Count(level => level.Number < inquiry.PeerSign?.Level);
        return levels.Count == 0 ? null : levels[(first + _failures) % levels.Count];
    }
}
