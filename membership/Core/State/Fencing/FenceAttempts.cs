using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Attempts of fence operations, and the evidence they bring.</content>
public sealed partial class ClusterState
{
    /// <summary>How many times switching a rebooted node on is tried before the operation is closed without.</summary>
    private const int SwitchOnAttempts = 5;

    private CommandOutcome ApplyAttemptStart(FenceAttemptStart start)
    {
        if (!_openOperations.TryGetValue(start.Operation, out FenceOperation? operation)
            || start.Attempt != operation.AttemptList.Count + 1)
        {
            return Refused(OutcomeCode.Stale, $"attempt {start.Attempt} of operation {start.Operation} is not the next one");
        }

        NodeRecord target = _nodes[operation.Node];
        bool letsIn = operation.Kind == FenceKind.On;
        AttemptAction expected = operation.Phase == FencePhase.SwitchingOn ? AttemptAction.SwitchOn : AttemptAction.SwitchOff;
        if (start.Action != expected || (letsIn ? IsOvertaken(operation) : target.State == NodeLifeState.Up))
        {
            return Refused(OutcomeCode.WrongState, $"operation {operation.Id.Value} is not ready for this action");
        }

        if (start.Action == AttemptAction.SwitchOff && RefuseToAct(operation, start) is { } notNow)
        {
            return notNow;
        }

        // A leader that is no member may act where no member can: after all daemons were started anew, nobody is a member before somebody is fenced.
        bool leadsOnly = start.ExecutorIncarnation == 0 && start.ExecutorNonce != 0;
        if (FindNode(new NodeId(start.Executor)) is not { } executor
            || (executor == target && !letsIn && !Breaks(MembershipMutations.LetTargetExecute))
            || !(leadsOnly || Breaks(MembershipMutations.LetTargetExecute) || IsStillUp(executor.Id, new Incarnation(start.ExecutorIncarnation))))
        {
            return Refused(OutcomeCode.Stale, $"the executor of operation {operation.Id.Value}, {FindNode(new NodeId(start.Executor))?.Name ?? $"node {start.Executor}"}, is not up");
        }

        if (operation.Running is { } lost)
        {
            End(operation, lost, false, Evidence.None, AttemptFailures.Unreported, "the executor was lost before it reported", "", 0);
        }

        if (start.Action == AttemptAction.SwitchOff)
        {
            CountInWindow(operation);
        }

        Add(operation, executor, start);
        return Accepted(operation.Id.Value);
    }

    private void Add(FenceOperation operation, NodeRecord executor, FenceAttemptStart start)
    {
        // Builds of before know nothing of delays and devices: until all nodes have a later one, what a start says of them counts nowhere.
        bool isDetailed = FeatureLevel >= FeatureLevels.Fencing;
        Incarnation life = new(start.ExecutorIncarnation);
        FenceAttempt attempt = new(start.Attempt, executor.Id, life, start.ExecutorNonce, start.Level, start.Action)
        {
            StartedAtUnixMs = _applyingAtUnixMs,
            DelayMs = isDetailed ? start.DelayMs : 0,
            Devices = isDetailed ? [.. start.Devices] : [],
            DeadlineMs = isDetailed ? start.DeadlineMs : 0,
        };
        operation.AttemptList.Add(attempt);
        FenceAttemptStartedEvent started = new()
        {
            Operation = operation.Id.Value,
            Attempt = start.Attempt,
            Node = operation.Node.Value,
            Name = operation.NodeName,
            Executor = executor.Id.Value,
            ExecutorName = executor.Name,
            Level = start.Level,
            Action = start.Action,
            DelayMs = attempt.DelayMs,
            DeadlineMs = attempt.DeadlineMs,
        };
        started.Devices.AddRange(attempt.Devices);
        Emit(new ClusterEvent { FenceAttemptStarted = started });
    }

    private CommandOutcome ApplyAttemptEnd(FenceAttemptEnd end)
    {
        if (!_openOperations.TryGetValue(end.Operation, out FenceOperation? operation)
            || operation.Running is not { } attempt
            || attempt.Number != end.Attempt)
        {
            return Refused(OutcomeCode.Stale, $"attempt {end.Attempt} of operation {end.Operation} has already ended");
        }

        TakeNotes(end.Notes);

        // S4: switching off without something observed is no success, whatever the agent says.
        bool off = attempt.Action == AttemptAction.SwitchOff;
        Evidence evidence = end.Evidence;
        if (Breaks(MembershipMutations.TakeSuccessWithoutEvidence) && end.Succeeded && evidence == Evidence.None)
        {
            evidence = Evidence.ObservedOff;
        }

        bool succeeded = end.Succeeded && (!off || evidence != Evidence.None);
        string failure = succeeded ? "" : end.Failure.Length > 0 ? end.Failure : "device";
        End(operation, attempt, succeeded, off ? evidence : Evidence.None, failure, end.Detail, end.Device, end.TookMs);
        if (operation.Kind == FenceKind.On)
        {
            UnfencingEnded(operation, succeeded, end.IsUnread);
        }
        else if (off && succeeded)
        {
            EvidenceFound(operation, evidence);
        }
        else if (!off && succeeded)
        {
            Close(operation, "powered-on");
        }
        else if (!off && CountSwitchOns(operation) >= SwitchOnAttempts)
        {
            Close(operation, "on-failed");
        }

        return Accepted(operation.Id.Value);
    }

    private void EvidenceFound(FenceOperation operation, Evidence evidence)
    {
        NodeRecord node = _nodes[operation.Node];
        Invariant.Check(node.Incarnation == operation.Incarnation, "an open operation is for the newest incarnation of its node");
        operation.Evidence = evidence > operation.Evidence ? evidence : operation.Evidence;
        MarkFenced(node, evidence, operation.Id, "");
        if (AnybodyWaitsFor(node))
        {
            return;
        }

        if (operation.Kind == FenceKind.Reboot)
        {
            operation.Phase = FencePhase.SwitchingOn;
        }
        else
        {
            Close(operation, "fenced");
        }
    }

    private void End(
        FenceOperation operation,
        FenceAttempt attempt,
        bool succeeded,
        Evidence evidence,
        string failure,
        string detail,
        string device,
        long tookMs)
    {
        attempt.Ended = true;
        attempt.Succeeded = succeeded;
        attempt.Evidence = evidence;
        attempt.Failure = failure;
        attempt.Detail = detail;
        attempt.Device = device;
        attempt.TookMs = tookMs;
        Emit(new ClusterEvent
        {
            FenceAttemptEnded = new FenceAttemptEndedEvent
            {
                Operation = operation.Id.Value,
                Attempt = attempt.Number,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Action = attempt.Action,
                Succeeded = succeeded,
                Evidence = evidence,
                Detail = detail,
                Failure = failure,
                Device = device,
                TookMs = tookMs,
            },
        });
    }

    private static int CountSwitchOns(FenceOperation operation)
    {
        int count = 0;
        foreach (FenceAttempt attempt in operation.AttemptList)
        {
            count += attempt.Action == AttemptAction.SwitchOn ? 1 : 0;
        }

        return count;
    }
}
