using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>One fence operation of the ledger. Read it; only <see cref="ClusterState"/> changes it.</summary>
public sealed class FenceOperation
{
    /// <summary>Stands in the place of a person's name where the cluster decides by itself.</summary>
    public const string ByCluster = "cluster";

    /// <summary>The same where it overrides a kubelet's hold. An operator's account may well be named "cluster".</summary>
    public const string ByNotReadyLimit = "kubernetes.fenceNotReadyAfter";

    /// <summary>The <see cref="Result"/> of an operation that an operator has withdrawn.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>How many times switching a rebooted node on is tried before the operation is closed without.</summary>
    private const int SwitchOnAttempts = 5;

    internal FenceOperation(OperationId id, NodeId node, string nodeName, Incarnation incarnation)
    {
        Id = id;
        Node = node;
        NodeName = nodeName;
        Incarnation = incarnation;
    }

    /// <summary>The log index that opened it.</summary>
    public OperationId Id { get; }

    /// <summary>The target.</summary>
    public NodeId Node { get; }

    /// <summary>The target's name.</summary>
    public string NodeName { get; }

    /// <summary>The life of the target that is to end.</summary>
    public Incarnation Incarnation { get; }

    /// <summary>Off, off and on again, or on: to let it in.</summary>
    public FenceKind Kind { get; internal set; }

    /// <summary>Why.</summary>
    public string Reason { get; internal set; } = "";

    /// <summary>Who asked: <c>cluster</c>, or an operator.</summary>
    public string Requester { get; internal set; } = "";

    /// <summary>The key under which a repeated request finds it; empty when there was none.</summary>
    public string IdempotencyKey { get; internal set; } = "";

    /// <summary>Where it stands.</summary>
    public FencePhase Phase { get; internal set; }

    /// <summary>How it ended: <c>fenced</c>, <c>powered-on</c>, <c>on-failed</c>, <c>confirmed</c>, <c>superseded</c>, <c>unfenced</c>, <c>cancelled</c>; empty while open.</summary>
    public string Result { get; internal set; } = "";

    /// <summary>The strongest evidence gathered.</summary>
    public Evidence Evidence { get; internal set; }

    /// <summary>The release of the target's workload, which can outlast the operation; null for none. Do not change it.</summary>
    public WorkloadRelease? Release { get; internal set; }

    /// <summary>All attempts, in order.</summary>
    public IReadOnlyList<FenceAttempt> Attempts => AttemptList;

    /// <summary>The attempt under way, if any.</summary>
    public FenceAttempt? Running => AttemptList.Count > 0 && !AttemptList[^1].Ended ? AttemptList[^1] : null;

    /// <summary>Wall clock of the opening, Unix milliseconds, for people.</summary>
    public long OpenedAtUnixMs { get; internal set; }

    /// <summary>Wall clock of the end, Unix milliseconds, for people; 0 while open.</summary>
    public long ClosedAtUnixMs { get; internal set; }

    /// <summary>The log index of the end; 0 while open, and for operations that ended before <see cref="FeatureLevels.Fencing"/>.</summary>
    public LogIndex ClosedIndex { get; internal set; }

    /// <summary>Why it does not go on by itself; none while it does.</summary>
    public HoldCause Hold { get; internal set; }

    /// <summary>The same in a sentence for people.</summary>
    public string HoldDetail { get; internal set; } = "";

    /// <summary>Who let it go on the last time that it was held back; empty when nobody did.</summary>
    public string OverriddenBy { get; internal set; } = "";

    /// <summary>Why they did.</summary>
    public string OverrideReason { get; internal set; } = "";

    /// <summary>How many attempts there were when they did: failures are counted from there.</summary>
    public int OverriddenAfter { get; internal set; }

    /// <summary>Who has withdrawn it; empty if it is wanted. It stays open until no order can still take effect.</summary>
    public string CancelledBy { get; internal set; } = "";

    /// <summary>Why they did.</summary>
    public string CancelReason { get; internal set; } = "";

    /// <summary>No further attempt begins.</summary>
    public bool IsCancelled => CancelledBy.Length > 0;

    /// <summary>What it was opened for. Below <see cref="FeatureLevels.Gate"/>, only the requester is recorded.</summary>
    public FenceCause Cause => NamedCause != FenceCause.Unspecified ? NamedCause
        : Requester == ByCluster ? FenceCause.Silence
        : FenceCause.Operator;

    /// <summary>
    /// It has been held since it was requested, and has no effect on its target, which runs and keeps its lease. It is not among
    /// <see cref="ClusterState.OpenOperations"/>.
    /// </summary>
    public bool IsDeferred { get; internal set; }

    /// <summary>
    /// A request has passed the gate, so neither the window, nor a kubelet, nor a restart of the daemon spares the target.
    /// </summary>
    public bool IsAskedFor { get; internal set; }

    internal FenceCause NamedCause { get; set; }

    /// <summary>The group of the service or lock space that wants it; empty for none.</summary>
    internal string Group { get; set; } = "";

    /// <summary>The log index of the latest request for a deferred operation.</summary>
    internal ulong RequestedIndex { get; set; }

    /// <summary>An operator said that the window does not hold this one back.</summary>
    internal bool IsWindowWaived { get; set; }

    internal bool HasUsedAllSwitchOns => AttemptList.Count(each => each.Action == AttemptAction.SwitchOn) >= SwitchOnAttempts;

    internal List<FenceAttempt> AttemptList { get; } = [];

    /// <summary>Once closed and saved: its bytes in a saved state.</summary>
    internal byte[]? Saved { get; set; }

    /// <summary>The cancellation came too late, or a later request replaces it.</summary>
    internal void VoidCancellation() => (CancelledBy, CancelReason) = ("", "");
}
