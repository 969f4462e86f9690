using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>What differs while the peer may run release 0.9.0 or an earlier one.</content>
internal sealed partial class TwoNodeStandoff
{
    private MonotonicTime ReleasedPatience(NodeRecord peer) =>
        (released.HasTolerance ? Over(peer.Id, silence.Since) : Over(peer.Id)) + released.WaitFor(peer);

    /// <summary>If this node is only deaf, its messages would keep the peer from ever taking the first turn (L7).</summary>
    private bool YieldsToReleased(NodeRecord peer, MonotonicTime now)
    {
        bool isSetAside = peer.Intent == NodeIntent.Serve
            && state.FindNode(options.Self) is { } own
            && (own.IsMaintenancePending || FirstTurn.Yields(own, peer, state));

        // It speaks just before its own turn, because the peer may be stopping too.
        bool isStopping =
            _phase == Phase.Watching && released.LeavesWorkTo(peer) && now + (settings.Timing.LeaseBound / 2) < Patience(peer);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.SpeakWhileStopping))
        {
            isStopping = false;
        }

        return isSetAside || isStopping;
    }

    private TimeSpan ReleasedLeaveWait(NodeRecord peer) =>
        released.MissedBeforeStop(peer) > TimeSpan.Zero && LevelsOf(peer.Id).Count > 0
            ? ReleasedTurns.LateLeaveWait
            : s_leaveWait;
}
