namespace Cluster.Membership;

/// <summary>Deliberate mistakes about the tolerance, like <see cref="MembershipMutations"/>. Never set in production.</summary>
[Flags]
public enum ToleranceMutations : long
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Declare a node down as soon as its lease has expired (breaks L5).</summary>
    IgnoreTolerance = 1L << 0,

    /// <summary>Count the time without quorum against a silent node (breaks L5).</summary>
    CountWithoutQuorum = 1L << 1,

    /// <summary>Give latecomers no grace when quorum is regained (breaks L5).</summary>
    RushLatecomers = 1L << 2,

    /// <summary>Give a node in maintenance only the tolerance (breaks L5).</summary>
    RushMaintenance = 1L << 3,

    /// <summary>Give a flapping node the whole tolerance each time (breaks L2).</summary>
    TolerateFlapping = 1L << 4,

    /// <summary>Hold former silences against a node for ever (breaks L5).</summary>
    NeverRepayDebt = 1L << 5,

    /// <summary>Leave a node suspect when it is heard again (breaks L4).</summary>
    NeverEndSuspicion = 1L << 6,

    /// <summary>Take a silent daemon in a pod for a failed machine (breaks L5).</summary>
    NeverAskKubelet = 1L << 8,

    /// <summary>Wait for a machine whose kubelet has stopped answering (breaks L2).</summary>
    TrustOldKubeletAnswer = 1L << 9,

    /// <summary>As a new leader, fence a node before its kubelet could answer (breaks L5).</summary>
    RushUnaskedKubelet = 1L << 10,

    /// <summary>Declare an incarnation down that has left (breaks S5).</summary>
    EndLeftIncarnationAgain = 1L << 11,

    /// <summary>Fence a worker that has left without announcing a next pod (breaks L5).</summary>
    FenceAnyLeftWorker = 1L << 12,

    /// <summary>Never fence a worker that fails between two pods (breaks L2).</summary>
    IgnoreMissingPod = 1L << 13,

    /// <summary>End the wait on an "off" that its device has not earned (breaks L5).</summary>
    EndWaitOnUnearnedOff = 1L << 16,

    /// <summary>End the wait when one of a level's power devices reads off (breaks L5).</summary>
    EndWaitOnOneSupply = 1L << 17,

    /// <summary>End the wait on an "off" that may stand for a paused machine (breaks L5).</summary>
    EndWaitOnAmbiguousOff = 1L << 18,

    /// <summary>One of two nodes fences its peer without the tolerance (breaks L5).</summary>
    RushSilentPeer = 1L << 24,

    /// <summary>One of two nodes counts its own stall as its peer's silence (breaks L5).</summary>
    BlamePeerForOwnStall = 1L << 25,

    /// <summary>One of two nodes takes its turn by what its peer may not know (breaks L9).</summary>
    AssumePeerAgrees = 1L << 26,

    /// <summary>One of two nodes begins a new schedule that has no room for its order under way (breaks L9).</summary>
    RenewTurnsDuringOrder = 1L << 27,

    /// <summary>Two nodes leave no gap between their turns for the rates of their clocks (breaks L9).</summary>
    TurnsIgnoreClocks = 1L << 28,

    /// <summary>One of two nodes forgets its former daemon's order (breaks L9).</summary>
    ForgetOrderAtRestart = 1L << 29,

    /// <summary>One of two nodes counts its turns from the arrival of an offer that was delayed (breaks L9).</summary>
    CountTurnsFromArrival = 1L << 30,

    /// <summary>Two nodes go on together although a device has accepted the order to switch one off (breaks L7).</summary>
    RecallAcceptedOrder = 1L << 31,

    /// <summary>Let a group's deadlines ignore the tolerance, and run while a member's node is suspect (breaks L5).</summary>
    CountWhileSuspect = 1L << 32,

    /// <summary>End local members for lack of quorum before the tolerance has passed (breaks L5).</summary>
    StopWithinTolerance = 1L << 33,

    /// <summary>Give each new controller of a kernel's lock space the whole deadline (breaks L2).</summary>
    TolerateCrashLoop = 1L << 34,

    /// <summary>Take a link that only one end reports for a cut (breaks L3).</summary>
    BelieveOneEndOfCut = 1L << 52,

    /// <summary>Resolve a cut before the tolerance has passed (breaks L5).</summary>
    RushShortCut = 1L << 53,

    /// <summary>Let the losing side join again while its cut lasts (breaks L6).</summary>
    RejoinAcrossCut = 1L << 54,

    /// <summary>Resolve what is still reported of a cut that is ending (breaks L3).</summary>
    BelieveRestOfCut = 1L << 55,

    /// <summary>Switch a node on again however often it fails.</summary>
    RebootWithoutLimit = 1L << 40,

    /// <summary>Count each of one node's fences against the other nodes (breaks L2).</summary>
    ChargeRepeatsToOthers = 1L << 41,

    /// <summary>Fence one running node after the other for a lock space that does not recover (breaks L8).</summary>
    FenceAgainForOneCause = 1L << 35,

    /// <summary>Apply the window only to silent nodes (breaks L8).</summary>
    RunningNodesSkipWindow = 1L << 36,

    /// <summary>End the lease of a running node whose fence is held (breaks L8).</summary>
    HeldFenceEndsLease = 1L << 37,

    /// <summary>Release the workload of a machine that was only cut off (breaks S10).</summary>
    ReleaseOnAnyEvidence = 1L << 44,

    /// <summary>Release the workload of a node that has rejoined (breaks S10).</summary>
    KeepOwingAfterRejoin = 1L << 45,

    /// <summary>Power a machine on without waiting for the release of its workload (breaks S10).</summary>
    PowerOnAheadOfRelease = 1L << 46,

    /// <summary>Keep a machine off for as long as its release is owed (breaks L2).</summary>
    AwaitReleaseForEver = 1L << 47,

    /// <summary>Take an expired lease as evidence in groups that demand more (breaks S3).</summary>
    LeaseClearsEveryGroup = 1L << 56,

    /// <summary>Let a group that accepts an expired lease wait for fencing (breaks L2).</summary>
    AwaitFenceDespiteLease = 1L << 57,

    /// <summary>Leave the probing of a fence path to nodes that are no members (breaks readiness).</summary>
    KeepDeadProbers = 1L << 58,

    /// <summary>Choose the side of a cut without the daemons' probes (breaks L3).</summary>
    IgnoreProbedPaths = 1L << 59,
}
