using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Operations that are held back: the governor's window and holds, and operators' overrides.</summary>
internal sealed class FenceHolds(StateContext context, SettingsTable settings, NodeTable nodes, FenceLedger ledger)
{
    private readonly SortedSet<ulong> _fencesInWindow = [];

    /// <inheritdoc cref="ClusterState.FencesInWindow"/>
    public IReadOnlyCollection<ulong> FencesInWindow => _fencesInWindow;

    /// <summary>
    /// How many operations in the window count against one more on a node: all on that node, and one for each other node. Its
    /// own do not count against the operation that ends its reboot loop.
    /// </summary>
    /// <param name="target">The node.</param>
    /// <param name="passedThrough">Operations that began at or before this log index are left out.</param>
    public int CountAgainst(NodeId target, ulong passedThrough = 0)
    {
        int count = _fencesInWindow.Count(index => index > passedThrough);
        foreach (NodeRecord node in nodes.All.Where(each => each.FencesInWindow.Count > 0))
        {
            int own = node.FencesInWindow.Count(index => index > passedThrough);
            if (node.Id != target)
            {
                count -= Math.Max(own - 1, 0);
            }
            else if (node.FencesInARow == settings.Values.Fencing.RebootsMax && own <= node.FencesInARow)
            {
                count -= own;
            }
        }

        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.ChargeRepeatsToOthers))
        {
            count = _fencesInWindow.Count(index => index > passedThrough);
        }

        return count;
    }

    /// <summary>Whether so many are as many as may begin to act within a window.</summary>
    public bool IsFull(int begun)
    {
        if (Mutants.IsOn(context.Mutations, MembershipMutations.IgnoreGovernor))
        {
            return false;
        }

        return context.FeatureLevel >= FeatureLevels.Fencing && begun >= settings.Values.Fencing.WindowMax && begun >= Limit;
    }

    /// <inheritdoc cref="ClusterState.FenceLimit"/>
    public int Limit => settings.Values.Fencing.LimitFor(context.FeatureLevel < FeatureLevels.Tolerance
        ? 0
        : nodes.All.Count(static node => node.State is NodeLifeState.Up or NodeLifeState.Down or NodeLifeState.Fenced));

    /// <summary>Whether an operation is one that the window counts, and has not begun to act.</summary>
    public static bool IsGoverned(FenceOperation operation) =>
        operation is { IsAskedFor: false, IsWindowWaived: false, Phase: FencePhase.SeekingEvidence }
        && operation.Kind != FenceKind.On
        && operation.Attempts.Count == 0;

    public CommandOutcome Hold(FenceHold hold)
    {
        if (ledger.FindOpen(hold.Operation) is not { } operation
            || operation.Phase != FencePhase.SeekingEvidence
            || operation.Running is not null
            || hold.Cause is <= HoldCause.None or > HoldCause.Kubelet
            || (hold.Cause == HoldCause.Kubelet && context.FeatureLevel < FeatureLevels.Tolerance)
            || operation.Hold != (hold.Released ? hold.Cause : HoldCause.None))
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"operation {hold.Operation} changed before it could be {(hold.Released ? "released" : "held back")}");
        }

        if (hold.Released)
        {
            Release(operation, "", hold.Detail);
            return context.Accepted(operation.Id.Value);
        }

        HoldBack(operation, new GateVerdict(hold.Cause, hold.Detail));
        return context.Accepted(operation.Id.Value);
    }

    public void HoldBack(FenceOperation operation, GateVerdict verdict)
    {
        operation.Hold = verdict.Hold;
        operation.HoldDetail = verdict.Detail;
        context.Emit(new ClusterEvent
        {
            FenceHeldBack = new FenceHeldBackEvent
            {
                Operation = operation.Id.Value,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Cause = Words.Of(verdict.Hold),
                Detail = verdict.Detail,
            },
        });
    }

    public CommandOutcome Override(FenceOverride wish)
    {
        if (context.FeatureLevel >= FeatureLevels.Rules && wish.Who is not ("" or FenceOperation.ByNotReadyLimit)
            && ledger.Find(new OperationId(wish.Operation)) is { Hold: HoldCause.None, IsCancelled: false } free
            && (free.Phase != FencePhase.Closed || free.Evidence != Evidence.None))
        {
            // It goes on already, or has succeeded.
            return context.Accepted(free.Id.Value);
        }

        if (ledger.FindOpen(wish.Operation) is not { } operation)
        {
            return context.Refused(
                OutcomeCode.NotFound,
                $"there is no open fence operation {wish.Operation}; 'clusterctl status' lists the open ones");
        }

        if (RefuseOverride(operation, wish, operation.Hold) is { } refusal)
        {
            return refusal;
        }

        operation.IsWindowWaived |= operation.Hold == HoldCause.Window;
        operation.OverriddenBy = wish.Who;
        operation.OverrideReason = wish.Reason;
        operation.OverriddenAfter = operation.Attempts.Count;
        operation.VoidCancellation();
        Release(operation, wish.Who, wish.Reason);
        return context.Accepted(operation.Id.Value);
    }

    /// <summary>Null if the operation may go on in spite of <paramref name="hold"/>.</summary>
    public CommandOutcome? RefuseOverride(FenceOperation operation, FenceOverride wish, HoldCause hold)
    {
        if (wish.Who.Length == 0 || wish.Reason.Length == 0)
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"overriding the hold on operation {operation.Id.Value} needs a reason and the requester's name; give both");
        }

        // The cluster lifts no limit of its own, also not by a request that arrives after the hold has changed.
        if (wish.Who == FenceOperation.ByNotReadyLimit
            && operation.Hold != HoldCause.Kubelet
            && context.FeatureLevel >= FeatureLevels.Tolerance)
        {
            return context.Refused(OutcomeCode.Stale, $"only an operator can override operation {operation.Id.Value} now");
        }

        if (operation.Hold == HoldCause.None)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"operation {operation.Id.Value} on {operation.NodeName} is not held back; there is nothing to override");
        }

        return hold is HoldCause.Quorum or HoldCause.TwoNode
            ? context.Refused(
                OutcomeCode.WouldLoseQuorum,
                $"the hold on operation {operation.Id.Value} can't be overridden: without {operation.NodeName} no majority "
                + "would be left to record the result; bring another voter back first, "
                + "or stop the node by hand and confirm it")
            : null;
    }

    public CommandOutcome PassWindow(FenceWindowPassed passed)
    {
        foreach (NodeRecord node in nodes.All)
        {
            node.FencesInWindow = [.. node.FencesInWindow.Where(index => index > passed.Through)];
        }

        return _fencesInWindow.RemoveWhere(index => index <= passed.Through) > 0
            ? context.Accepted()
            : context.Refused(
                OutcomeCode.Stale, $"no operation that began at or before index {passed.Through} is still in the window");
    }

    /// <summary>
    /// Why an attempt to switch off may not begin; null when it may. The leader does not ask for what may not be; a leader that
    /// goes by an older state is told so here, where it counts. What stood in a survivor's own log has been done already.
    /// </summary>
    public CommandOutcome? RefuseToAct(FenceOperation operation, FenceAttemptStart start, GateVerdict verdict)
    {
        if (context.FeatureLevel < FeatureLevels.Fencing || start.IntentWasLocal)
        {
            return null;
        }

        if (operation.IsCancelled)
        {
            return context.Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} is cancelled");
        }

        bool isHeld = operation.Hold != HoldCause.None;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.ForgetHolds))
        {
            isHeld = false;
        }

        if (isHeld)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"operation {operation.Id.Value} is held back ({Words.Of(operation.Hold)}): {operation.HoldDetail}");
        }

        return verdict.Hold == HoldCause.Window
            ? context.Refused(
                OutcomeCode.WrongState,
                $"operation {operation.Id.Value} must wait: {_fencesInWindow.Count} operations have begun within the window")
            : null;
    }

    public void CountInWindow(FenceOperation operation)
    {
        if (context.FeatureLevel >= FeatureLevels.Fencing && IsGoverned(operation))
        {
            _fencesInWindow.Add(context.Index.Value);
            if (context.FeatureLevel >= FeatureLevels.Tolerance)
            {
                NodeRecord target = nodes[operation.Node];
                target.FencesInWindow = [.. target.FencesInWindow, context.Index.Value];
            }
        }
    }

    public void Save(SavedState saved) => saved.FencesInWindow.AddRange(_fencesInWindow);

    public void Restore(SavedState saved)
    {
        _fencesInWindow.Clear();
        _fencesInWindow.UnionWith(saved.FencesInWindow);
    }

    public void Release(FenceOperation operation, string who, string reason)
    {
        operation.Hold = HoldCause.None;
        operation.HoldDetail = "";
        context.Emit(new ClusterEvent
        {
            FenceReleased = new FenceReleasedEvent
            {
                Operation = operation.Id.Value,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Who = who,
                Reason = reason,
            },
        });
    }
}
