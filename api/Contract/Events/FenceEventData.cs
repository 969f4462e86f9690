namespace Cluster.Api.Contract;

/// <summary>A fence operation was opened.</summary>
/// <param name="Operation">Its id.</param>
/// <param name="Node">The target.</param>
/// <param name="Incarnation">The incarnation to fence.</param>
/// <param name="FenceKind">The kind of operation.</param>
/// <param name="Reason">Why.</param>
/// <param name="Requester">Who asked.</param>
public sealed record FenceOpenedData(
    ulong Operation, string Node, ulong Incarnation, FenceKind FenceKind, string Reason, string Requester) : EventData;

/// <summary>An attempt was committed; its executor now calls the agent.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Attempt">The attempt's number in it.</param>
/// <param name="Node">The target.</param>
/// <param name="Executor">The node that runs the agent.</param>
/// <param name="Level">The fencing level.</param>
/// <param name="Action">The action ordered.</param>
public sealed record FenceAttemptStartedData(
    ulong Operation, uint Attempt, string Node, string Executor, int Level, FenceAttemptAction Action) : EventData;

/// <summary>The outcome of an attempt.</summary>
/// <param name="Operation">The operation.</param>
/// <param name="Attempt">The attempt's number in it.</param>
/// <param name="Node">The target.</param>
/// <param name="Action">The action ordered.</param>
/// <param name="Succeeded">Whether its effect was observed.</param>
/// <param name="Evidence">What was observed.</param>
/// <param name="Failure">A stable failure code; absent on success.</param>
/// <param name="Detail">A human-readable sentence.</param>
/// <param name="Device">The devices used.</param>
/// <param name="TookMs">How long it took, in milliseconds.</param>
public sealed record FenceAttemptEndedData(
    ulong Operation,
    uint Attempt,
    string Node,
    FenceAttemptAction Action,
    bool Succeeded,
    Evidence Evidence,
    string? Failure,
    string Detail,
    string Device,
    long TookMs) : EventData;

/// <summary>A fence operation was closed.</summary>
/// <param name="Operation">Its id.</param>
/// <param name="Node">The target.</param>
/// <param name="Outcome"><c>fenced</c>, <c>powered-on</c>, <c>on-failed</c>, <c>confirmed</c>, <c>superseded</c>, <c>unfenced</c> or <c>cancelled</c>.</param>
public sealed record FenceClosedData(ulong Operation, string Node, string Outcome) : EventData;

/// <summary>A fence operation is held and does not proceed automatically.</summary>
/// <param name="Operation">Its id.</param>
/// <param name="Node">The target.</param>
/// <param name="Cause">The cause, such as <c>window</c>, <c>quorum</c>, <c>attempts</c> or <c>repeat</c>.</param>
/// <param name="Detail">A human-readable sentence.</param>
public sealed record FenceHeldBackData(ulong Operation, string Node, string Cause, string Detail) : EventData;

/// <summary>A held fence operation proceeds.</summary>
/// <param name="Operation">Its id.</param>
/// <param name="Node">The target.</param>
/// <param name="Who">The operator who overrode the hold; absent if the cause cleared by itself.</param>
/// <param name="Reason">Why.</param>
public sealed record FenceReleasedData(ulong Operation, string Node, string? Who, string Reason) : EventData;

/// <summary>The release of a stopped machine's pods has taken a step.</summary>
/// <param name="Operation">The fence operation.</param>
/// <param name="Node">The target's name.</param>
/// <param name="Step">As in the operation's <c>release</c>.</param>
/// <param name="Detail">What was done, or why not; may be empty.</param>
public sealed record WorkloadReleaseData(ulong Operation, string Node, string Step, string Detail) : EventData;

/// <summary>Fence devices or their topology were changed.</summary>
/// <param name="Device">The device; absent for the topology.</param>
/// <param name="Version">The version that the change made.</param>
/// <param name="Removed">Whether the device is gone.</param>
/// <param name="Who">Who did it.</param>
public sealed record FenceDevicesChangedData(string? Device, ulong Version, bool Removed, string? Who) : EventData;

/// <summary>A node's fencing readiness changed.</summary>
/// <param name="Node">The node.</param>
/// <param name="Readiness">The new readiness.</param>
/// <param name="Because">Why it is not ready; absent when it is.</param>
public sealed record FenceReadinessChangedData(string Node, FenceReadiness Readiness, string? Because) : EventData;
