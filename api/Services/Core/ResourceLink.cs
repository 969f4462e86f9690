using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>What this node knows of one resource in a <see cref="ResourceChain"/>.</summary>
internal sealed class ResourceLink
{
    public ResourceMark Mark { get; set; }

    public ResourceRole Role { get; set; }

    /// <summary>This supervisor has seen an edit add it. Below feature level 14 its role does not show that.</summary>
    public bool IsNew { get; init; }

    public bool IsBlocked { get; set; }

    public bool IsDegraded { get; set; }

    public bool HasRun { get; set; }

    public bool HasHung { get; set; }

    public bool WasRefused { get; set; }

    /// <summary>Its first probe has found it cleanly stopped, and it was not started since.</summary>
    public bool WasAbsent { get; set; }

    /// <summary>Its first probe has failed, and it has not run since.</summary>
    public bool HasOnlyErred { get; set; }

    /// <summary>An earlier resource was absent at its first probe.</summary>
    public bool LacksPrerequisite { get; set; }

    /// <summary>The kernel had a part of it after the last action.</summary>
    public bool HasLeftover { get; set; }

    /// <summary>It is known as stopped, and is to be probed again.</summary>
    public bool IsStale { get; set; }

    /// <summary>Its last probe has shown that this node could not start it.</summary>
    public bool IsUnusable { get; set; }

    /// <summary>Its probes fail or time out without a sign of a copy, and it was not started since.</summary>
    public bool IsUnclear { get; set; }

    /// <summary>A probe has called it stopped while all earlier resources were, so its check needs none of them.</summary>
    public bool AnswersAlone { get; set; }

    /// <summary>A check or probe has called it running or stopped.</summary>
    public bool HasAnswered { get; set; }

    /// <summary>It counts as stopped, and this node could not start it.</summary>
    public bool IsUnfit => Mark == ResourceMark.Stopped && (IsUnusable || IsUnclear);

    /// <summary>It counts as running although it has passed no check, because that may need a later resource.</summary>
    public bool IsPresumed { get; set; }

    /// <summary>It was added or removed, and a try to stop it has failed.</summary>
    public bool IsStuck { get; set; }

    /// <summary>It has run on the holder, or was free to start there. So its start need not wait for a dead node.</summary>
    public bool IsVetted { get; set; }

    /// <summary>When a check has last confirmed its stop.</summary>
    public MonotonicTime StoppedAt { get; set; } = MonotonicTime.DistantPast;

    /// <summary>Until when the check after its start may be repeated.</summary>
    public MonotonicTime ConfirmBy { get; set; }

    /// <summary>The earliest time for its next action, unless the whole service is stopped.</summary>
    public MonotonicTime DueAt { get; set; } = MonotonicTime.DistantPast;

    /// <summary>The last failure of an added or removed resource, which is not one of the service.</summary>
    public string? Problem { get; set; }

    public int Failures { get; set; }
}

internal enum ResourceMark
{
    Unknown,
    Stopped,

    /// <summary>Its start has succeeded, and needs a check.</summary>
    Started,
    Running,

    /// <summary>It needs a stop.</summary>
    Doubtful,

    /// <summary>Its stop has succeeded, and needs a check.</summary>
    Unverified,
}

internal enum ResourceRole
{
    Needed,

    /// <summary>It was added while the service ran, and has not run well yet. The service runs without it.</summary>
    Added,

    /// <summary>It was removed while the service ran here, and is only to be stopped.</summary>
    Removed,
}
