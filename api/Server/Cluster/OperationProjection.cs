using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>Fence operations as documents. Runs on the node's loop: it only copies.</summary>
internal static class OperationProjection
{
    public static string Url(ulong id) => string.Create(CultureInfo.InvariantCulture, $"/v1/fencing/operations/{id}");

    public static FenceOperationDocument Of(FenceOperation operation, ClusterState state)
    {
        var attempts = new FenceAttemptDocument[operation.Attempts.Count];
        for (int at = 0; at < attempts.Length; at++)
        {
            attempts[at] = Of(operation.Attempts[at], state);
        }

        return new FenceOperationDocument
        {
            Id = operation.Id.Value,
            Url = Url(operation.Id.Value),
            Node = operation.NodeName,
            Incarnation = operation.Incarnation.Value,
            Kind = DocumentMap.Of(operation.Kind),
            Reason = operation.Reason,
            Requester = operation.Requester,
            Phase = DocumentMap.Of(operation.Phase),
            Result = DocumentMap.Optional(ResultOf(operation)),
            Held = operation.Hold == HoldCause.None ? null : new(DocumentMap.Of(operation.Hold), operation.HoldDetail)
            {
                KubeletAnswers = operation.Hold == HoldCause.Kubelet ? true : null,
                Kind = operation.Hold > HoldCause.Kubelet ? Membership.Words.Of(operation.Hold) : null,
                NextFreeAt = operation.Hold == HoldCause.Window ? NextFreeAt(state) : null,
            },
            OverriddenBy = DocumentMap.Optional(operation.OverriddenBy),
            OverrideReason = DocumentMap.Optional(operation.OverrideReason),
            CancelledBy = DocumentMap.Optional(operation.CancelledBy),
            CancelReason = DocumentMap.Optional(operation.CancelReason),
            Evidence = DocumentMap.Of(operation.Evidence),
            OpenedAt = DocumentMap.Time(operation.OpenedAtUnixMs),
            ClosedAt = DocumentMap.OptionalTime(operation.ClosedAtUnixMs),
            Attempts = attempts,
            Release = ReleaseProjection.StepsOf(operation.Release),
        };
    }

    public static UnrecordedFenceDocument? Of(IReadOnlyList<PairAttempt> attempts, ClusterState state) =>
        attempts is [var first, ..] && state.FindNode(first.Target) is { } peer
            ? new(peer.Name, [.. attempts.Select(each => Of(each, state))])
            : null;

    private static FenceAttemptDocument Of(PairAttempt attempt, ClusterState state) => new()
    {
        Number = attempt.Number,
        Executor = state.FindNode(attempt.Executor)?.Name ?? attempt.Executor.ToString(),
        Level = attempt.Level.Number,
        Devices = [.. attempt.Level.Devices],
        Action = FenceAttemptAction.Off,
        State = attempt.Outcome switch
        {
            null => FenceAttemptState.Running,
            { Succeeded: true } => FenceAttemptState.Succeeded,
            _ => FenceAttemptState.Failed,
        },
        Evidence = DocumentMap.Of(attempt.Outcome?.Evidence ?? default),
        Failure = DocumentMap.Optional(attempt.Outcome?.Failure ?? ""),
        Detail = DocumentMap.Optional(attempt.Outcome?.Detail ?? ""),
        Device = DocumentMap.Optional(attempt.Outcome?.Device ?? ""),
        StartedAt = DocumentMap.Time(attempt.StartedAtUnixMs),
        TookMs = (long?)attempt.Outcome?.Took.TotalMilliseconds,
    };

    private static DateTime? NextFreeAt(ClusterState state) => state.Operations.Reverse()
        .Where(each => each is { Requester: FenceOperation.ByCluster, Attempts: [{ Action: AttemptAction.SwitchOff }, ..] })
        .Take(state.FencesInWindow.Count)
        .Min(each => DocumentMap.OptionalTime(each.Attempts[0].StartedAtUnixMs)) + state.Settings.Values.Fencing.Window;

    private static FenceAttemptDocument Of(FenceAttempt attempt, ClusterState state) => new()
    {
        Number = attempt.Number,
        Executor = state.FindNode(attempt.Executor)?.Name ?? attempt.Executor.ToString(),
        Level = attempt.Level,
        Devices = [.. attempt.Devices],
        DelayMs = attempt.DelayMs,
        Action = DocumentMap.Of(attempt.Action),
        State = !attempt.Ended ? FenceAttemptState.Running
            : attempt.Succeeded ? FenceAttemptState.Succeeded
            : FenceAttemptState.Failed,
        Evidence = DocumentMap.Of(attempt.Evidence),
        Failure = DocumentMap.Optional(attempt.Failure),
        Detail = DocumentMap.Optional(attempt.Detail),
        Device = DocumentMap.Optional(attempt.Device),
        StartedAt = DocumentMap.Time(attempt.StartedAtUnixMs),
        TookMs = attempt.Ended ? attempt.TookMs : null,
    };

    /// <summary>Below level 13, the ledger closes a reboot as <c>powered-on</c> even if the node stays cut off.</summary>
    private static string ResultOf(FenceOperation operation) =>
        operation is { Result: "powered-on", Evidence: Membership.Protocol.Evidence.FabricCut } ? "fenced" : operation.Result;
}
