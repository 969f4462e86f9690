using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Requests to fence a node, and confirmations that it is stopped.</summary>
internal sealed class FenceRequests(
    StateContext context,
    NodeTable nodes,
    VoterTable voters,
    FenceLedger ledger,
    FenceKeys keys,
    FenceHolds holds,
    FenceGate gate,
    RunningFences runningFences,
    FinishedFences finished,
    GroupTable groups,
    NodeLifecycle lifecycle,
    ReleaseRules releases,
    UnfencingRules unfencing)
{
    public CommandOutcome Open(FenceOpen open)
    {
        if (nodes.Find(new NodeId(open.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(open.Node);
        }

        bool letsIn = open.Kind == FenceKind.On && context.FeatureLevel >= FeatureLevels.Fencing;
        if (open.Reason.Length == 0 || !(open.Kind is FenceKind.Off or FenceKind.Reboot || letsIn))
        {
            return context.Refused(
                OutcomeCode.Malformed, $"fencing {node.Name} needs a reason and a kind (off or reboot); give both");
        }

        KeyedRequest request = new(open.Node, open.Kind, open.Reason, default);
        if (open.IdempotencyKey.Length > 0 && keys.Find(open.IdempotencyKey) is { } earlier)
        {
            return earlier with { Operation = default } == request
                ? context.Accepted(earlier.Operation.Value)
                : context.Refused(
                    OutcomeCode.Conflict,
                    $"{ClusterState.KeyReused} (operation {earlier.Operation.Value}); use a new key");
        }

        if (open.Incarnation != 0
            && open.Incarnation != node.Incarnation.Value
            && context.FeatureLevel >= FeatureLevels.Preconditions)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"the request is for incarnation {open.Incarnation} of {node.Name}, but its newest is {node.Incarnation.Value}; "
                + "check the node and decide again");
        }

        if (letsIn)
        {
            return unfencing.Request(node, open, request);
        }

        FenceCause cause = CauseOf(open);
        bool isGated = context.FeatureLevel >= FeatureLevels.Gate;
        if (isGated && cause is FenceCause.LateMember or FenceCause.Cut or FenceCause.LateHolder or FenceCause.FailedStop)
        {
            return runningFences.Request(cause, node, open);
        }

        GateVerdict verdict = gate.Judge(cause, node, seen: GateObservations.Of(open));
        if (verdict.Hold == HoldCause.Maintenance
            && open.Requester == FenceOperation.ByCluster
            && context.FeatureLevel >= FeatureLevels.Maintenance)
        {
            return context.Refused(OutcomeCode.WrongState, $"{node.Name} is in maintenance: only an operator can fence it");
        }

        // Only the requester sees the end of this cause, so it shows the refusal itself.
        if (cause == FenceCause.NotReady && verdict.Hold is not (HoldCause.None or HoldCause.Quorum or HoldCause.TwoNode))
        {
            return context.Refused(OutcomeCode.WrongState, $"{node.Name} is not fenced: {verdict.Detail}");
        }

        if (finished.Answer(node, open) is { } done)
        {
            if (open.IdempotencyKey.Length > 0)
            {
                keys.Remember(open.IdempotencyKey, request with { Operation = done.Id });
            }

            return context.Accepted(done.Id.Value);
        }

        FenceOperation? operation = ledger.OpenOperation(node.Id, node.Incarnation);
        bool hasRules = context.FeatureLevel >= FeatureLevels.Rules;

        // A reboot is asked for the fence in it. The cluster's own operation gives that, whatever its kind.
        bool isEnough = hasRules && operation is { Kind: FenceKind.Off, Requester: FenceOperation.ByCluster };
        if (operation is not null && operation.Kind != open.Kind && !isEnough)
        {
            if (open.Kind != FenceKind.Off || operation.Phase != FencePhase.SeekingEvidence)
            {
                return context.Refused(
                    OutcomeCode.Conflict,
                    $"operation {operation.Id.Value} is in progress and will leave {node.Name} switched "
                    + $"{(open.Kind == FenceKind.Off ? "on" : "off")}; ask again when it has ended");
            }

            // Staying off was asked for on purpose; coming back was not.
            operation.Kind = FenceKind.Off;
        }

        if (operation is null)
        {
            if (node.State != NodeLifeState.Up && !groups.IsToBeProven(node))
            {
                return context.Refused(
                    OutcomeCode.WrongState,
                    finished.WhyNotReached(node, open)
                    ?? $"{node.Name} can't be fenced: it is {node.State.ToString().ToLowerInvariant()}, "
                    + "and only a node that is up, or down and not proven stopped, can be");
            }

            if (verdict.Hold == HoldCause.NoDevice)
            {
                return context.Refused(
                    OutcomeCode.WrongState,
                    $"{node.Name} runs, and {verdict.Detail}. The request would only take it out of the cluster. See "
                    + $"'clusterctl readiness {node.Name}', or insist with --force (in the REST API, \"force\": true)");
            }

            if (gate.Judge(FenceCause.Operator, node).Hold != HoldCause.None)
            {
                return context.Refused(
                    OutcomeCode.WouldLoseQuorum,
                    context.FeatureLevel < FeatureLevels.Membership
                        ? $"fencing {node.Name} would leave fewer than {voters.Majority} of {nodes.All.Count} voters up; "
                            + "bring another node up first"
                        : $"fencing {node.Name} would leave fewer than {voters.VotesNeeded} of {voters.VotesTotal} votes up; "
                            + "bring another voter up first");
            }

            operation = ledger.Open(node, open.Kind, open.Reason, open.Requester, open.IdempotencyKey);
            if (isGated && cause != operation.Cause)
            {
                operation.NamedCause = cause;
            }

            if (cause == FenceCause.NotReady)
            {
                holds.CountInWindow(operation);
            }
        }
        else if (open is { Kind: FenceKind.Reboot, Requester: not FenceOperation.ByCluster }
            && operation.Requester == FenceOperation.ByCluster)
        {
            // The operator asks for the power-on too, so this operation must not leave the node off.
            RebootLoops.Clear(node);
            if (isEnough && !operation.IsAskedFor)
            {
                operation.Kind = FenceKind.Reboot;
            }
        }

        operation.IsAskedFor |= !hasRules || cause != FenceCause.Silence;
        operation.VoidCancellation();
        ledger.SupersedeUnfencing(node);
        if (open.IdempotencyKey.Length > 0)
        {
            keys.Remember(open.IdempotencyKey, request with { Operation = operation.Id });
        }

        return context.Accepted(operation.Id.Value);
    }

    public CommandOutcome Confirm(FenceConfirm confirm)
    {
        if (nodes.Find(new NodeId(confirm.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(confirm.Node);
        }

        if (confirm.Who.Length == 0)
        {
            return context.Refused(
                OutcomeCode.Malformed, $"confirming that {node.Name} is stopped needs the name of the operator who confirms it");
        }

        if (confirm.Incarnation != 0 && confirm.Incarnation != node.Incarnation.Value)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"incarnation {confirm.Incarnation} of {node.Name} has ended; its newest is {node.Incarnation.Value}");
        }

        if (context.HasTrust
            && node is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut }
            && (ledger.OpenOperation(node.Id, node.Incarnation) is null
                || (context.FeatureLevel >= FeatureLevels.Rules && !groups.AnybodyWaitsFor(node))))
        {
            // A node that was only cut off may still run. This lets another machine take its place.
            node.ConfirmedFrom = confirm.Whence;
            lifecycle.MarkFenced(node, Evidence.ConfirmedByHuman, default, confirm.Who, confirm.Whence, confirm.Note);
            return context.Accepted();
        }

        if (node is { State: NodeLifeState.Left, HasWorkload: true })
        {
            // It holds no locks, but its pods ran on after its daemon had left.
            return context.Accepted(releases.Begin(node, null, Evidence.ConfirmedByHuman, confirm.Who).Id.Value);
        }

        if (node.IsSuspect)
        {
            // It may have been granted a lease a moment ago. The leader's NodeDown completes this, and a return voids it.
            node.Confirmation = confirm.Clone();
            return context.Accepted();
        }

        if (context.FeatureLevel >= FeatureLevels.Rules && node.State == NodeLifeState.Fenced && !groups.AnybodyWaitsFor(node))
        {
            // There is nothing left to confirm, and the stronger evidence stands.
            return context.Accepted();
        }

        // The operation on a node that is only cut off stays open for its services.
        if (node.State != NodeLifeState.Down && !(node.State == NodeLifeState.Fenced && groups.ServiceWaitsFor(node)))
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"{node.Name} is {node.State.ToString().ToLowerInvariant()}; "
                + "a confirmation is accepted only for a node that is down and not yet proven stopped");
        }

        FenceOperation? operation = ledger.OpenOperation(node.Id, node.Incarnation);
        if (operation?.Running is { } running)
        {
            string detail = EventReasons.ConfirmedFirst(context.FeatureLevel);
            ledger.EndAttempt(operation, running, false, Evidence.None, AttemptFailures.Unreported, detail, "", 0);
        }

        operation?.VoidCancellation();
        if (operation is not null && operation.Evidence < Evidence.ConfirmedByHuman)
        {
            operation.Evidence = Evidence.ConfirmedByHuman;
        }

        bool isDetailed = context.FeatureLevel >= FeatureLevels.Fencing;
        node.ConfirmedFrom = isDetailed ? confirm.Whence : "";
        string note = isDetailed ? confirm.Note : "";
        lifecycle.MarkFenced(node, Evidence.ConfirmedByHuman, operation?.Id ?? default, confirm.Who, node.ConfirmedFrom, note);
        if (node.HasWorkload && operation is { Hold: HoldCause.Kubelet })
        {
            releases.Begin(node, operation, Evidence.ConfirmedByHuman, confirm.Who);
            releases.Refuse(node, "it was confirmed stopped while its kubelet still answered");
        }

        if (operation is not null && !groups.AnybodyWaitsFor(node))
        {
            ledger.Close(operation, "confirmed");
        }

        return context.Accepted(operation?.Id.Value ?? 0);
    }

    /// <summary>
    /// Whether a node is down in maintenance: the cluster does not have it switched off by itself, so whoever waits for it waits
    /// for an operator.
    /// </summary>
    public bool IsLeftToAnOperator(NodeRecord node) =>
        node.IsMaintained && groups.IsToBeProven(node) && ledger.OpenOperation(node.Id, node.Incarnation) is null;

    /// <summary>A request of the cluster that names no cause is limited too, and lapses unless it is repeated.</summary>
    private FenceCause CauseOf(FenceOpen open) => open switch
    {
        { Cause: not FenceCause.Unspecified } when context.FeatureLevel >= FeatureLevels.Gate => open.Cause,
        { Limited: true } when context.FeatureLevel >= FeatureLevels.Tolerance => FenceCause.NotReady,
        { Requester: FenceOperation.ByCluster } => FenceCause.LateHolder,
        _ => FenceCause.Operator,
    };
}
