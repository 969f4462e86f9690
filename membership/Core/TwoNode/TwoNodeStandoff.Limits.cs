using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>The governor's limits: they bind one that would go on alone as they bind a leader, or two that lose each other again and again would be switched off each time.</content>
internal sealed partial class TwoNodeStandoff
{
    private readonly FenceWindow _window = new(state);

    /// <summary>Whether what was done here is about to be recorded as an operation that the window counts, and does not stand there yet.</summary>
    public bool IsAboutToCount
    {
        get
        {
            if (_phase is not (Phase.Proven or Phase.Recording) || _word is not null || state.FindNode(_peer) is not { } node || node.Incarnation != _life)
            {
                return false;
            }

            FenceOperation? operation = state.OpenOperation(_peer, _life);
            return operation is null ? node.State == NodeLifeState.Up : FenceHolds.IsGoverned(operation);
        }
    }

    /// <summary>
    /// Why the peer may not be switched off by this node's own intent, though it is silent and it is this one's turn; empty when it may. What stood in the window when the two lost each other can't be taken
    /// out of it without a majority: this process's own clock says when it is over.
    /// </summary>
    private string WhyHeldBack(NodeRecord peer, MonotonicTime now)
    {
        FenceOperation? operation = state.OpenOperation(peer.Id, peer.Incarnation);
        bool isHeld = operation?.Hold == HoldCause.Attempts;
        if (Mutants.IsOn(options.Mutations, MembershipMutations.ForgetHolds))
        {
            isHeld = false;
        }

        if (isHeld)
        {
            return $"operation {operation!.Id.Value} is held back: {operation.HoldDetail}";
        }

        if (MayBeBehind)
        {
            return MayHaveContinued;
        }

        bool givesWay = GivesWay(peer);
        if (Mutants.IsOn(options.RestartMutations, RestartMutations.FenceFromMaintenance))
        {
            givesWay = false;
        }

        if (givesWay)
        {
            return "this node is in maintenance, so it does not fence a peer that may be running";
        }

        KubeletVerdict answer = inquiry.PeerSign is null ? kubelet.VerdictOn(peer) : KubeletVerdict.None;
        GateObservations seen = new()
        {
            KubeletAnswers = answer == KubeletVerdict.Running,
            PassedThrough = _window.PassedThrough(now),
        };
        TimeSpan window = state.Settings.Values.Fencing.Window;
        return state.Gate.JudgeAttempt(peer, operation, seen) switch
        {
            _ when answer == KubeletVerdict.Pending => "its kubelet is being asked",
            { Hold: HoldCause.Kubelet } => "its kubelet answers, so it is not fenced",
            { Hold: HoldCause.Window } => $"the limit on automatic fencing within {window.TotalSeconds:0.###} s is reached",
            var verdict => verdict.Detail,
        };
    }

    private bool GivesWay(NodeRecord peer) =>
        inquiry.PeerSign is null && PairMaintenance.Spares(state.FindNode(options.Self), peer, state);

    /// <summary>Whether what was noted may be done now that it is on disk. A human's word is no agent, so nothing holds it back but the peer itself.</summary>
    private bool MayStillAct(MonotonicTime now, Incarnation ownLife) =>
        Opponent(now) is { } peer
        && peer.Id == _peer
        && MayAct(_peer, ownLife)
        && !MayBeBehind
        && (_word is not null || HasObservedStop(peer) || WhyHeldBack(peer, now).Length == 0);

    /// <summary>What was done here is an attempt of an operation that the ledger may still hold back: for a reason that has gone, without a majority to say so.</summary>
    private static FenceHold ReleaseOf(FenceOperation operation, string name) => new()
    {
        Operation = operation.Id.Value,
        Cause = operation.Hold,
        Released = true,
        Detail = $"{name} continues alone",
    };
}
