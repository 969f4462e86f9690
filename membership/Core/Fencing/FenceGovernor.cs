using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Limits what fencing may do by itself: how many operations begin to act within a window, how many attempts one may fail, and never so many machines at once that the
/// majority goes with them. What it holds back stands in the ledger, with the reason, and goes on when the reason is gone or an operator says so.
/// </summary>
internal sealed class FenceGovernor(
    MembershipOptions options,
    SettingsInForce settings,
    ClusterState state,
    DutyLog log,
    QuorumGuard guard,
    TwoNodeStandoff standoff,
    KubeletWatch kubelets)
{
    private readonly FenceWindow _window = new(state);
    private readonly SortedDictionary<ulong, MonotonicTime> _postponed = [];
    private readonly SortedDictionary<(ulong Operation, bool Release), Proposal> _holds = [];
    private readonly SortedSet<ulong> _heldByMe = [];
    private readonly Proposal _passing = new(log);

    /// <summary>A new tenure begins.</summary>
    public void Reset()
    {
        _window.Reset();
        _postponed.Clear();
        _holds.Clear();
        _heldByMe.Clear();
        _passing.Reset();
    }

    /// <summary>Lets what began long enough ago count no more.</summary>
    public void Tick(MonotonicTime now)
    {
        _window.Tick(now);
        ulong passed = _window.PassedThrough(now);
        if (passed != 0 && _passing.IsDue(now))
        {
            FenceWindowPassed window = new() { Through = passed };
            _passing.Propose(new Command { RequiredLevel = FeatureLevels.Fencing, FenceWindowPassed = window }, now);
        }

        if (_postponed.Count == 0)
        {
            return;
        }

        foreach (ulong closed in _postponed.Keys.Where(id => state.FindOperation(new OperationId(id))?.Phase != FencePhase.SeekingEvidence).ToArray())
        {
            _postponed.Remove(closed);
        }
    }

    /// <summary>Whether the next attempt of an operation to switch its target off may begin now. If not, and that is to last, it is held back in the ledger.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="canGoOnWithout">Whether this leader goes on without the target though the majority needs it: one of two nodes.</param>
    /// <param name="now">The time.</param>
    public bool Allows(FenceOperation operation, bool canGoOnWithout, MonotonicTime now)
    {
        (HoldCause cause, string detail) = Judge(operation, !canGoOnWithout && !guard.Allows(operation.Node, now, operation.Id));
        if (cause is not (HoldCause.Quorum or HoldCause.TwoNode))
        {
            _postponed.Remove(operation.Id.Value);
        }
        else
        {
            _postponed.TryAdd(operation.Id.Value, now);
        }

        if (Mutants.IsOn(options.Mutations, MembershipMutations.ForgetHolds)
            && operation.Hold != HoldCause.None && !_heldByMe.Contains(operation.Id.Value))
        {
            return true;
        }

        if (state.FeatureLevel < FeatureLevels.Fencing)
        {
            return cause == HoldCause.None;
        }

        if (operation.Hold != HoldCause.None)
        {
            if (cause != operation.Hold)
            {
                Propose(operation, new FenceHold { Operation = operation.Id.Value, Cause = operation.Hold, Released = true, Detail = "the limit no longer applies" }, now);
            }

            return false;
        }

        if (cause == HoldCause.None)
        {
            return true;
        }

        if (cause is HoldCause.Window or HoldCause.Attempts or HoldCause.Kubelet || IsPostponedForLong(operation, now))
        {
            _heldByMe.Add(operation.Id.Value);
            Propose(operation, new FenceHold { Operation = operation.Id.Value, Cause = cause, Detail = detail }, now);
        }

        return false;
    }

    /// <summary>Whether the target's kubelet may yet answer. What a former leader has begun to carry out does not wait.</summary>
    public bool AwaitsKubelet(FenceOperation operation)
    {
        bool awaits = KubeletOf(operation) == KubeletVerdict.Pending
            && (operation.Attempts.Count == 0 || operation.Hold == HoldCause.Kubelet);
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.RushUnaskedKubelet))
        {
            awaits = false;
        }

        return awaits;
    }

    /// <summary>Whether an operation that may not go on now waits because the majority needs its target.</summary>
    public bool NeedsMajority(FenceOperation operation) => _postponed.ContainsKey(operation.Id.Value);

    /// <summary>Whether this leader has an operation held back in the ledger, or would if none of its attempts were under way.</summary>
    public bool HoldsBack(FenceOperation operation) => _heldByMe.Contains(operation.Id.Value);

    /// <summary>
    /// Whether the next attempt of an operation has to wait whoever leads. The window then passes only while one leader sees it pass: no new one can tell how long it has counted.
    /// </summary>
    public bool WaitsUnderAnybody(FenceOperation operation) => Judge(operation, costsQuorum: false).Hold != HoldCause.None;

    private GateVerdict Judge(FenceOperation operation, bool costsQuorum)
    {
        if (Mutants.IsOn(options.Mutations, MembershipMutations.FenceTheMajority))
        {
            costsQuorum = false;
        }

        GateObservations seen = new()
        {
            Failures = FailuresOf(operation),
            KubeletAnswers = KubeletOf(operation) == KubeletVerdict.Running,
            HasUnrecordedFence = standoff.IsAboutToCount,
            CostsQuorum = costsQuorum,
        };
        return state.Gate.JudgeAttempt(state.FindNode(operation.Node)!, operation, seen);
    }

    private KubeletVerdict KubeletOf(FenceOperation operation) => kubelets.VerdictOn(state.FindNode(operation.Node)!);

    /// <summary>Since an operator last let it go on. An attempt whose executor was lost says nothing of the devices.</summary>
    private static int FailuresOf(FenceOperation operation)
    {
        int count = 0;
        for (int i = operation.OverriddenAfter; i < operation.Attempts.Count; i++)
        {
            FenceAttempt attempt = operation.Attempts[i];
            count += attempt is { Ended: true, Action: AttemptAction.SwitchOff } && attempt.Failure != AttemptFailures.Unreported ? 1 : 0;
        }

        return count;
    }

    /// <summary>Mostly others are at work, and it is over in a moment: nobody needs to hear of that.</summary>
    private bool IsPostponedForLong(FenceOperation operation, MonotonicTime now) =>
        now >= _postponed[operation.Id.Value] + settings.Fencing.AttemptDeadline;

    private void Propose(FenceOperation operation, FenceHold hold, MonotonicTime now)
    {
        (ulong Operation, bool Release) what = (operation.Id.Value, hold.Released);
        Proposal proposal = _holds.GetValueOrDefault(what) ?? (_holds[what] = new Proposal(log));
        if (proposal.IsDue(now))
        {
            proposal.Propose(new Command { RequiredLevel = FeatureLevels.Fencing, FenceHold = hold }, now);
        }
    }
}
