namespace Cluster.Api.Contract;

/// <summary>One operation of the fence ledger.</summary>
public sealed record FenceOperationDocument
{
    /// <summary>The log index that opened it.</summary>
    public required ulong Id { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>The target's name.</summary>
    public required string Node { get; init; }

    /// <summary>The target's incarnation to fence.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The kind of operation.</summary>
    public required FenceKind Kind { get; init; }

    /// <summary>Why.</summary>
    public required string Reason { get; init; }

    /// <summary>Who asked: <c>cluster</c>, or an operator.</summary>
    public required string Requester { get; init; }

    /// <summary>Its current phase.</summary>
    public required FenceOperationPhase Phase { get; init; }

    /// <summary>
    /// How it ended: <c>fenced</c>, <c>powered-on</c>, <c>on-failed</c>, <c>confirmed</c>, <c>superseded</c>, <c>unfenced</c> or
    /// <c>cancelled</c>; absent while it is open.
    /// </summary>
    public string? Result { get; init; }

    /// <summary>Why it is held; absent if it is not.</summary>
    public FenceHoldDocument? Held { get; init; }

    /// <summary>Who overrode a hold; absent without an override.</summary>
    public string? OverriddenBy { get; init; }

    /// <summary>The reason for the override; absent without one.</summary>
    public string? OverrideReason { get; init; }

    /// <summary>Who cancelled it. Absent without a cancellation, and again if the target was fenced all the same.</summary>
    public string? CancelledBy { get; init; }

    /// <summary>The reason for the cancellation; absent without one.</summary>
    public string? CancelReason { get; init; }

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
}
