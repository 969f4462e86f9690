namespace Cluster.Api.Contract;

/// <summary>
/// A fence operation as one history entry, where no events cover it. Its kind is in <c>fenceKind</c>, as in fencing events.
/// </summary>
public sealed record FenceOperationData : HistoryEntryData
{
    /// <summary>The log index that opened it.</summary>
    public required ulong Operation { get; init; }

    /// <summary>The target's name.</summary>
    public required string Node { get; init; }

    /// <summary>The target's incarnation to fence.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The kind of operation.</summary>
    public required FenceKind FenceKind { get; init; }

    /// <summary>Why.</summary>
    public required string Reason { get; init; }

    /// <summary>Who asked: <c>cluster</c>, or an operator.</summary>
    public required string Requester { get; init; }

    /// <summary>Its current phase.</summary>
    public required FenceOperationPhase Phase { get; init; }

    /// <summary>How it ended; absent while it is open.</summary>
    public string? Result { get; init; }

    /// <summary>Why it is held; absent if it is not.</summary>
    public FenceHoldDocument? Held { get; init; }

    /// <summary>Who overrode a hold; absent without an override.</summary>
    public string? OverriddenBy { get; init; }

    /// <summary>The reason for the override; absent without one.</summary>
    public string? OverrideReason { get; init; }

    /// <summary>The strongest evidence gathered.</summary>
    public required Evidence Evidence { get; init; }

    /// <summary>When it was opened (UTC).</summary>
    public required DateTime OpenedAt { get; init; }

    /// <summary>When it was closed (UTC); absent while it is open.</summary>
    public DateTime? ClosedAt { get; init; }

    /// <summary>All attempts, in order.</summary>
    public required IReadOnlyList<FenceAttemptDocument> Attempts { get; init; }

    /// <summary>The steps that release the target's pods, in order; absent without any. They can follow the closing.</summary>
    public IReadOnlyList<ReleaseStepDocument>? Release { get; init; }

    /// <summary>The ledger's document in this form.</summary>
    public static FenceOperationData Of(FenceOperationDocument operation) => new()
    {
        Epoch = 0,
        Operation = operation.Id,
        Node = operation.Node,
        Incarnation = operation.Incarnation,
        FenceKind = operation.Kind,
        Reason = operation.Reason,
        Requester = operation.Requester,
        Phase = operation.Phase,
        Result = operation.Result,
        Held = operation.Held,
        OverriddenBy = operation.OverriddenBy,
        OverrideReason = operation.OverrideReason,
        Evidence = operation.Evidence,
        OpenedAt = operation.OpenedAt,
        ClosedAt = operation.ClosedAt,
        Attempts = operation.Attempts,
        Release = operation.Release,
    };
}
