using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>
/// One of two voters can't commit its leave while the other has failed. If it exited then, a peer that recovers would fence a
/// healthy machine (L7).
/// </content>
internal sealed partial class TwoNodeStandoff
{
    // Covers the replacement of a hung daemon.
    private static readonly TimeSpan s_leaveWait = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan s_maxLeaveWait = 2 * s_leaveWait;

    // For a device of usual speed, and for the commits after it.
    private static readonly TimeSpan s_fenceTime = TimeSpan.FromSeconds(10);

    private MonotonicTime _leavesAt = MonotonicTime.DistantPast;
    private MonotonicTime _attemptEndsAt = MonotonicTime.DistantPast;

    /// <inheritdoc cref="ClusterNode.WaitsToLeave"/>
    public bool WaitsToLeave(bool hasRequests, MonotonicTime now)
    {
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.StopWithoutPeer))
        {
            return false;
        }

        MonotonicTime since = released.StoppingSince ??= now;
        if (state.FindNode(Other()) is not { State: not NodeLifeState.Left } peer)
        {
            return false;
        }

        // It gives way only if it will last until its later turn, because nothing else would fence a peer that hangs.
        MonotonicTime lastStart = since + s_maxLeaveWait - s_fenceTime;
        turns.IsStopping = turns.With(peer.Id).NextStart(silence.Since, TimeSpan.Zero, unused: 1) < lastStart;
        if (turns.AreKept && Opponent(now) is not null && LevelsOf(peer.Id).Count > 0
            && ActsAt(peer, now) is var at && at < lastStart)
        {
            _leavesAt = at + s_fenceTime;
        }

        // A round of levels that has begun in time runs to its end. A poison pill takes much longer than a power switch.
        bool continuesRound = now < _attemptEndsAt && _failures % Math.Max(LevelsOf(peer.Id).Count, 1) != 0;
        if (_phase == Phase.Ordered && (_orderedAt < since + s_maxLeaveWait || continuesRound))
        {
            _attemptEndsAt = now + s_fenceTime;
        }

        // A hung disk stops commits long before it ends the lease.
        MonotonicTime usual = MonotonicTime.Max(since, holder.Deadline) + (turns.AreKept ? s_leaveWait : ReleasedLeaveWait(peer));
        return (hasRequests || !HasQuorum(now))
            && (now < _attemptEndsAt || (now < MonotonicTime.Max(usual, _leavesAt) && now < since + s_maxLeaveWait));
    }
}
