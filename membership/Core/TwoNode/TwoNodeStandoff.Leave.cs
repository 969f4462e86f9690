using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>
/// One of two voters can't commit its leave while the other has failed. If it exited then, a peer that recovers would fence a
/// healthy machine (L7).
/// </content>
internal sealed partial class TwoNodeStandoff
{
    // Covers a fence or the replacement of a hung daemon, and ends before the unit's stop timeout.
    private static readonly TimeSpan s_leaveWait = TimeSpan.FromSeconds(40);

    /// <inheritdoc cref="ClusterNode.WaitsToLeave"/>
    public bool WaitsToLeave(bool hasRequests, MonotonicTime now)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.StopWithoutPeer))
        {
            return false;
        }

        MonotonicTime since = turns.StoppingSince ??= now;

        // A hung disk stops commits long before it ends the lease.
        return state.FindNode(Other()) is { State: not NodeLifeState.Left } peer
            && (hasRequests || !HasQuorum(now))
            && now < MonotonicTime.Max(since, holder.Deadline) + LeaveWaitFor(peer)
            && now < since + (2 * s_leaveWait);
    }

    private TimeSpan LeaveWaitFor(NodeRecord peer) =>
        turns.MissedBeforeStop(peer) > TimeSpan.Zero && LevelsOf(peer.Id).Count > 0 ? FenceTurns.LateLeaveWait : s_leaveWait;

    /// <summary>As <see cref="YieldsTurn"/>, but it speaks just before its own turn: the peer may be stopping too.</summary>
    private bool YieldsToStop(MonotonicTime now)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.SpeakWhileStopping))
        {
            return false;
        }

        return !_partner.IsNone && _phase == Phase.Watching && Missed(now) is { } peer && turns.LeavesWorkTo(peer)
            && now + (settings.Timing.LeaseBound / 2) < Patience(peer);
    }
}
