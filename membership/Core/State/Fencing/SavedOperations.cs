using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Between fence operations and their saved forms (state.proto).</summary>
internal static class SavedOperations
{
    public static SavedOperation Of(FenceOperation operation)
    {
        SavedOperation saved = new()
        {
            Id = operation.Id.Value,
            Node = operation.Node.Value,
            NodeName = operation.NodeName,
            Incarnation = operation.Incarnation.Value,
            Kind = operation.Kind,
            Reason = operation.Reason,
            Requester = operation.Requester,
            IdempotencyKey = operation.IdempotencyKey,
            Phase = (SavedFencePhase)operation.Phase,
            Result = operation.Result,
            Release = operation.Release,
            Evidence = operation.Evidence,
            OpenedAtUnixMs = operation.OpenedAtUnixMs,
            ClosedAtUnixMs = operation.ClosedAtUnixMs,
            IsAskedFor = operation.IsAskedFor,
            Cause = operation.NamedCause,
            Group = operation.Group,
            IsDeferred = operation.IsDeferred,
            RequestedIndex = operation.RequestedIndex,
            Hold = operation.Hold,
            HoldDetail = operation.HoldDetail,
            OverriddenBy = operation.OverriddenBy,
            OverrideReason = operation.OverrideReason,
            CancelledBy = operation.CancelledBy,
            CancelReason = operation.CancelReason,
            OverriddenAfter = (uint)operation.OverriddenAfter,
            WindowWaived = operation.IsWindowWaived,
            ClosedIndex = operation.ClosedIndex.Value,
        };
        saved.Attempts.AddRange(operation.AttemptList.Select(Of));
        return saved;
    }

    public static FenceOperation ToOperation(SavedOperation saved)
    {
        FenceOperation operation = new(
            new OperationId(saved.Id), new NodeId(saved.Node), saved.NodeName, new Incarnation(saved.Incarnation))
        {
            Kind = saved.Kind,
            Reason = saved.Reason,
            Requester = saved.Requester,
            IdempotencyKey = saved.IdempotencyKey,
            Phase = (FencePhase)saved.Phase,
            Result = saved.Result,
            Release = saved.Release,
            Evidence = saved.Evidence,
            OpenedAtUnixMs = saved.OpenedAtUnixMs,
            ClosedAtUnixMs = saved.ClosedAtUnixMs,
            IsAskedFor = saved.IsAskedFor,
            NamedCause = saved.Cause,
            Group = saved.Group,
            IsDeferred = saved.IsDeferred,
            RequestedIndex = saved.RequestedIndex,
            Hold = saved.Hold,
            HoldDetail = saved.HoldDetail,
            OverriddenBy = saved.OverriddenBy,
            OverrideReason = saved.OverrideReason,
            CancelledBy = saved.CancelledBy,
            CancelReason = saved.CancelReason,
            OverriddenAfter = (int)saved.OverriddenAfter,
            IsWindowWaived = saved.WindowWaived,
            ClosedIndex = new LogIndex(saved.ClosedIndex),
        };
        operation.AttemptList.AddRange(saved.Attempts.Select(ToAttempt));
        return operation;
    }

    private static SavedAttempt Of(FenceAttempt attempt)
    {
        SavedAttempt saved = new()
        {
            Number = attempt.Number,
            Executor = attempt.Executor.Value,
            ExecutorIncarnation = attempt.ExecutorIncarnation.Value,
            ExecutorNonce = attempt.ExecutorNonce,
            Level = attempt.Level,
            Action = attempt.Action,
            Ended = attempt.Ended,
            Succeeded = attempt.Succeeded,
            Evidence = attempt.Evidence,
            Failure = attempt.Failure,
            Detail = attempt.Detail,
            Device = attempt.Device,
            TookMs = attempt.TookMs,
            StartedAtUnixMs = attempt.StartedAtUnixMs,
            DelayMs = attempt.DelayMs,
            DeadlineMs = attempt.DeadlineMs,
        };
        saved.Devices.AddRange(attempt.Devices);
        return saved;
    }

    private static FenceAttempt ToAttempt(SavedAttempt saved) => new(
        saved.Number, new NodeId(saved.Executor), new Incarnation(saved.ExecutorIncarnation), saved.ExecutorNonce, saved.Level, saved.Action)
    {
        Ended = saved.Ended,
        Succeeded = saved.Succeeded,
        Evidence = saved.Evidence,
        Failure = saved.Failure,
        Detail = saved.Detail,
        Device = saved.Device,
        TookMs = saved.TookMs,
        StartedAtUnixMs = saved.StartedAtUnixMs,
        Devices = [.. saved.Devices],
        DelayMs = saved.DelayMs,
        DeadlineMs = saved.DeadlineMs,
    };
}
