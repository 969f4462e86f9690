using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// One of two voters whose disk hangs stops all commits, even that of its own fence. So it falls silent until the disk works,
/// and its peer continues as after any other silence (L7).
/// </summary>
internal sealed class HungDiskRetreat(NodeId self, ClusterState state, TargetLevels levels)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);

    private MonotonicTime? _since;

    public bool IsSilent { get; private set; }

    public void Paused() => _since = null;

    public void Tick(NodeId peer, LogStall? stall, bool hasQuorum, MonotonicTime now)
    {
        if (peer.IsNone || stall is null || !IsHung(stall, self))
        {
            (_since, IsSilent) = (null, false);
            return;
        }

        // A silence that ends the leases of both must lead somewhere.
        bool helps = !hasQuorum || (stall.CommitsStopped && !IsHung(stall, peer) && CanContinue(peer));
        if (Mutants.IsOn(state.RestartMutations, RestartMutations.NeverRetreat))
        {
            helps = false;
        }

        if (Mutants.IsOn(state.RestartMutations, RestartMutations.RetreatInVain))
        {
            helps = true;
        }

        _since = helps ? _since ?? now : null;
        IsSilent |= now > _since + s_patience;
    }

    public static bool IsHung(LogStall stall, NodeId node) =>
        stall.Nodes.Any(each => each.Node == node && each.Cause is LogStallCause.LeaderDisk or LogStallCause.FollowerDisk);

    private bool CanContinue(NodeId peer) =>
        state.FindNode(peer) is { IsMaintained: false }
        && !state.Configuration.HasMajorityInAnyHalf(self)
        && (state.FindNode(self) is { IsSpared: true }
            ? PairMaintenance.WorkerFor(self, state) is not null
            : state.FindNode(self) is { Kubelet.Length: 0 } own
                && state.Gate.JudgeAttempt(own, null).Hold == HoldCause.None
                && state.Gate.MayBeStopped(own)
                && FailoverForecast.ForRace(state, levels.Of(self)).Count > 0);
}
