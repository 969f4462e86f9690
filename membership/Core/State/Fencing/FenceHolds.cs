using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Operations that do not go on by themselves: the governor's holds, and what operators say to them.</content>
public sealed partial class ClusterState
{
    private readonly SortedSet<ulong> _fencesInWindow = [];

    /// <summary>
    /// The log indexes at which operations that the cluster opened by itself began to act, as far as the window is not over for them. By the leader's clock; a new
    /// leader counts anew, so the window is never shorter than it should be.
    /// </summary>
    public IReadOnlyCollection<ulong> FencesInWindow => _fencesInWindow;

    /// <summary>Whether as many operations have begun to act as may within a window.</summary>
    internal bool IsWindowFull => IsFull(_fencesInWindow.Count);

    /// <summary>Whether so many are as many as may begin to act within a window.</summary>
    internal bool IsFull(int begun) =>
        FeatureLevel >= FeatureLevels.Fencing && begun >= Settings.Values.Fencing.WindowMax && !Breaks(MembershipMutations.IgnoreGovernor);

    /// <summary>Whether an operation is one that the window counts, and has not begun to act.</summary>
    internal static bool IsGoverned(FenceOperation operation) =>
        operation is { IsAskedFor: false, IsWindowWaived: false, Phase: FencePhase.SeekingEvidence } && operation.Kind != FenceKind.On && operation.Attempts.Count == 0;

    private CommandOutcome ApplyFenceHold(FenceHold hold)
    {
        if (!_openOperations.TryGetValue(hold.Operation, out FenceOperation? operation)
            || operation.Phase != FencePhase.SeekingEvidence
            || operation.Running is not null
            || hold.Cause == HoldCause.None
            || !Enum.IsDefined(hold.Cause)
            || operation.Hold != (hold.Released ? hold.Cause : HoldCause.None))
        {
            return Refused(OutcomeCode.Stale, $"operation {hold.Operation} changed before it could be {(hold.Released ? "released" : "held back")}");
        }

        if (hold.Released)
        {
            Release(operation, "", hold.Detail);
            return Accepted(operation.Id.Value);
        }

        operation.Hold = hold.Cause;
        operation.HoldDetail = hold.Detail;
        Emit(new ClusterEvent
        {
            FenceHeldBack = new FenceHeldBackEvent
            {
                Operation = operation.Id.Value,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Cause = Words.Of(hold.Cause),
                Detail = hold.Detail,
            },
        });
        return Accepted(operation.Id.Value);
    }

    private CommandOutcome ApplyFenceOverride(FenceOverride wish)
    {
        if (!_openOperations.TryGetValue(wish.Operation, out FenceOperation? operation))
        {
            return Refused(OutcomeCode.NotFound, $"there is no open fence operation {wish.Operation}; 'clusterctl status' lists the open ones");
        }

        if (wish.Who.Length == 0 || wish.Reason.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, $"overriding the hold on operation {operation.Id.Value} needs a reason and the requester's name; give both");
        }

        switch (operation.Hold)
        {
            case HoldCause.None:
                return Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} on {operation.NodeName} is not held back; there is nothing to override");
            case HoldCause.Quorum or HoldCause.TwoNode:
                return Refused(
                    OutcomeCode.WouldLoseQuorum,
                    $"the hold on operation {operation.Id.Value} can't be overridden: without {operation.NodeName} no majority would be left to record the result; "
                    + "bring another voter back first, or stop the node by hand and confirm it");
            case HoldCause.Window:
                operation.IsWindowWaived = true;
                break;
            case HoldCause.Attempts:
            default:
                break;
        }

        operation.OverriddenBy = wish.Who;
        operation.OverrideReason = wish.Reason;
        operation.OverriddenAfter = operation.Attempts.Count;
        Release(operation, wish.Who, wish.Reason);
        return Accepted(operation.Id.Value);
    }

    private CommandOutcome ApplyFenceWindowPassed(FenceWindowPassed passed) =>
        _fencesInWindow.RemoveWhere(index => index <= passed.Through) > 0
            ? Accepted()
            : Refused(OutcomeCode.Stale, $"no operation that began at or before index {passed.Through} is still in the window");

    private void Release(FenceOperation operation, string who, string reason)
    {
        operation.Hold = HoldCause.None;
        operation.HoldDetail = "";
        Emit(new ClusterEvent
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

    /// <summary>
    /// Why an attempt to switch off may not begin; null when it may. The leader does not ask for what may not be; a leader that goes by an older state is
    /// told so here, where it counts. What stood in a survivor's own log has been done already.
    /// </summary>
    private CommandOutcome? RefuseToAct(FenceOperation operation, FenceAttemptStart start)
    {
        if (FeatureLevel < FeatureLevels.Fencing || start.IntentWasLocal)
        {
            return null;
        }

        if (operation.Hold != HoldCause.None && !Breaks(MembershipMutations.ForgetHolds))
        {
            return Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} is held back ({Words.Of(operation.Hold)}): {operation.HoldDetail}");
        }

        return IsGoverned(operation) && IsWindowFull
            ? Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} must wait: {_fencesInWindow.Count} operations have begun within the window")
            : null;
    }

    private void CountInWindow(FenceOperation operation)
    {
        if (FeatureLevel >= FeatureLevels.Fencing && IsGoverned(operation))
        {
            _fencesInWindow.Add(_applying.Value);
        }
    }
}
