using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Which attempt may start, and what follows from its result.</summary>
internal sealed class FenceAttempts(
    StateContext context,
    NodeTable nodes,
    FenceLedger ledger,
    FenceHolds holds,
    FenceGate gate,
    RebootLoops loops,
    TrustTable trust,
    GroupTable groups,
    NodeLifecycle lifecycle,
    UnfencingRules unfencing)
{
    public CommandOutcome Start(FenceAttemptStart start)
    {
        if (ledger.FindOpen(start.Operation) is not { } operation
            || start.Attempt != operation.AttemptList.Count + 1)
        {
            return context.Refused(
                OutcomeCode.Stale, $"attempt {start.Attempt} of operation {start.Operation} is not the next one");
        }

        NodeRecord target = nodes[operation.Node];
        bool letsIn = operation.Kind == FenceKind.On;
        AttemptAction expected = operation.Phase == FencePhase.SwitchingOn ? AttemptAction.SwitchOn : AttemptAction.SwitchOff;
        bool isExpected = start.Action == expected
            || (start.Action == AttemptAction.SwitchOn && DrillUndo.LevelOf(operation)?.Number == start.Level);
        if (!isExpected || (letsIn ? unfencing.IsOvertaken(operation) : target.State == NodeLifeState.Up))
        {
            return context.Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} is not ready for this action");
        }

        if (start.Action == AttemptAction.SwitchOff
            && holds.RefuseToAct(operation, start, gate.JudgeAttempt(target, operation)) is { } notNow)
        {
            return notNow;
        }

        // A leader that is no member may act where no member can: after all daemons were restarted, nobody is a member before
        // somebody is fenced.
        bool leadsOnly = start.ExecutorIncarnation == 0 && start.ExecutorNonce != 0;
        NodeRecord? executor = nodes.Find(new NodeId(start.Executor));
        bool mayExecute = (executor != target || letsIn)
            && (leadsOnly || nodes.IsStillUp(new NodeId(start.Executor), new Incarnation(start.ExecutorIncarnation)));
        if (Mutants.IsOn(context.Mutations, MembershipMutations.LetTargetExecute))
        {
            mayExecute = true;
        }

        if (executor is null || !mayExecute)
        {
            return context.Refused(
                OutcomeCode.Stale,
                $"the executor of operation {operation.Id.Value}, {executor?.Name ?? $"node {start.Executor}"}, is not up");
        }

        if (operation.Running is { } lost)
        {
            ledger.EndLost(operation, lost);
        }

        if (start.Action == AttemptAction.SwitchOff)
        {
            holds.CountInWindow(operation);
        }

        ledger.StartAttempt(operation, executor, start);
        return context.Accepted(operation.Id.Value);
    }

    public CommandOutcome End(FenceAttemptEnd end)
    {
        if (ledger.FindOpen(end.Operation) is not { } operation
            || operation.Running is not { } attempt
            || attempt.Number != end.Attempt)
        {
            return context.Refused(OutcomeCode.Stale, $"attempt {end.Attempt} of operation {end.Operation} has already ended");
        }

        trust.TakeNotes(end.Notes);

        // S4: switching off without something observed is no success, whatever the agent says.
        bool off = attempt.Action == AttemptAction.SwitchOff;
        Evidence evidence = end.Evidence;
        if (Mutants.IsOn(context.Mutations, MembershipMutations.TakeSuccessWithoutEvidence)
            && end.Succeeded
            && evidence == Evidence.None)
        {
            evidence = Evidence.ObservedOff;
        }

        bool succeeded = end.Succeeded && (!off || evidence != Evidence.None);
        string failure = succeeded ? "" : end.Failure.Length > 0 ? end.Failure : "device";
        ledger.EndAttempt(
            operation, attempt, succeeded, off ? evidence : Evidence.None, failure, end.Detail, end.Device, end.TookMs);
        if (operation.Kind == FenceKind.On)
        {
            unfencing.AttemptEnded(operation, succeeded, end.IsUnread);
        }
        else if (off && succeeded)
        {
            loops.RespectShutdown(operation, end);
            EvidenceFound(operation, evidence);
        }
        else if (operation.Phase == FencePhase.SwitchingOn && succeeded)
        {
            ledger.CloseReboot(operation);
        }
        else if (operation.Phase == FencePhase.SwitchingOn && operation.HasUsedAllSwitchOns)
        {
            ledger.Close(operation, "on-failed");
        }

        return context.Accepted(operation.Id.Value);
    }

    /// <summary>The former daemon can't report them, and the new one must not carry them out a second time.</summary>
    public void EndAttemptsOf(NodeRecord executor)
    {
        foreach (FenceOperation operation in ledger.OpenOperations.ToArray())
        {
            if (operation.Running is { } running && running.ExecutorIncarnation == executor.Incarnation)
            {
                End(new FenceAttemptEnd
                {
                    Operation = operation.Id.Value,
                    Attempt = running.Number,
                    Failure = AttemptFailures.Unreported,
                    Detail = "the executor's daemon restarted before it reported",
                });
            }
        }
    }

    private void EvidenceFound(FenceOperation operation, Evidence evidence)
    {
        NodeRecord node = nodes[operation.Node];
        Invariant.Check(node.Incarnation == operation.Incarnation, "an open operation is for the newest incarnation of its node");
        operation.Evidence = evidence > operation.Evidence ? evidence : operation.Evidence;
        operation.VoidCancellation();
        lifecycle.MarkFenced(node, evidence, operation.Id, "");
        if (groups.AnybodyWaitsFor(node))
        {
            return;
        }

        loops.Count(operation);
        if (operation.Kind == FenceKind.Reboot)
        {
            operation.Phase = FencePhase.SwitchingOn;
        }
        else
        {
            ledger.Close(operation, "fenced");
        }
    }
}
