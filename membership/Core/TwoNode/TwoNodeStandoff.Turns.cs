using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>Who of the two goes first, and how long the other waits.</content>
internal sealed partial class TwoNodeStandoff
{
    private uint? _delayMs;

    /// <summary>The peer while it is silent, if there is a tolerance.</summary>
    public SilentPeer? Awaited(MonotonicTime now, Incarnation ownLife)
    {
        if (Missed(now) is not { State: NodeLifeState.Up } peer)
        {
            return null;
        }

        bool isSpared = peer.IsSpared || MayBeBehind || GivesWay(peer) || kubelet.VerdictOn(peer) == KubeletVerdict.Running;
        TimeSpan? allowed = !isSpared && MayAct(peer.Id, ownLife) ? Patience(peer) - silence.Since : null;
        return new SilentPeer(peer.Id, now - silence.Since, allowed);
    }

    /// <summary>Whether this node sends nothing, so that its peer continues without it.</summary>
    public bool KeepsSilent(MonotonicTime now) =>
        _retreat.IsSilent || YieldsTurn(now) || YieldsToWorker(now) || YieldsToStop(now);

    /// <summary>This has a limit, because two nodes whose states differ may each take the other for the worker.</summary>
    private bool YieldsToWorker(MonotonicTime now) =>
        MayBeBehind && HasMet(_partner) && Opponent(now) is not null && now < silence.Since + (3 * maintenance.Wait);

    /// <summary>If this node is only deaf, its messages would keep the peer from ever taking the first turn (L7).</summary>
    private bool YieldsTurn(MonotonicTime now) =>
        !_partner.IsNone
        && Missed(now) is { Intent: NodeIntent.Serve } peer
        && state.FindNode(options.Self) is { } own
        && (own.IsMaintenancePending || FenceTurns.Yields(own, peer, state));

    /// <summary>A peer that has stopped takes no turn, and never fences from boot, so then there is no race to decide.</summary>
    private MonotonicTime Patience(NodeRecord peer) => inquiry.PeerSign is not null
        ? Over(peer.Id)
        : (turns.HasTolerance ? Over(peer.Id, silence.Since) : Over(peer.Id)) + turns.WaitFor(peer);

    /// <summary>Of the first device, before the first attempt; drawn once.</summary>
    private TimeSpan Delay(NodeRecord peer)
    {
        _delayMs ??= targetLevels.DrawDelayMs(LevelsOf(peer.Id)[0], peer.Name);
        if (Mutants.IsOn(options.Mutations, MembershipMutations.SkipDelay))
        {
            return TimeSpan.Zero;
        }

        return _failures == 0 && inquiry.PeerSign is null ? TimeSpan.FromMilliseconds(_delayMs.Value) : TimeSpan.Zero;
    }
}
