namespace Cluster.Membership;

/// <summary>
/// Deliberate mistakes that the simulator must catch (a checker that has never failed proves nothing). Never set in production.
/// </summary>
[Flags]
public enum MembershipMutations : long
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Declare a node down when only half of its lease has run out (breaks S2).</summary>
    DeclareDownEarly = 1L << 0,

    /// <summary>Start a group before the departed members are proven stopped (breaks S3).</summary>
    RestartGroupBeforeEvidence = 1L << 1,

    /// <summary>Reckon the end of every lease with the length that leases have now (breaks S2 when they were made shorter).</summary>
    ForgetLongerLease = 1L << 2,

    /// <summary>Go on without an expelled member although its process may still act (breaks S3).</summary>
    CountExpelledAsClean = 1L << 3,

    /// <summary>Let what a member found count although its life is over or the device was changed since.</summary>
    CountStalePaths = 1L << 4,

    /// <summary>Use the first device of a level only (breaks S3: the machine's other supply goes on).</summary>
    UseOneDeviceOfALevel = 1L << 5,

    /// <summary>Let every operation begin, whatever the window says.</summary>
    IgnoreGovernor = 1L << 6,

    /// <summary>Let a life hold something before the devices that cut it off have let it in.</summary>
    SkipUnfencing = 1L << 7,

    /// <summary>Let an operation answer a request although it ended before the position that the request names.</summary>
    TolerateByTime = 1L << 8,

    /// <summary>Take an operator's word for one operation for all later ones on the node.</summary>
    RememberOverride = 1L << 9,

    /// <summary>Record a success of switching off although nothing was observed (breaks S4).</summary>
    TakeSuccessWithoutEvidence = 1L << 10,

    /// <summary>Let the agent act before the attempt is committed (breaks S4).</summary>
    ActBeforeCommit = 1L << 11,

    /// <summary>Begin with the second level.</summary>
    SkipFirstLevel = 1L << 12,

    /// <summary>Name the target as the executor of its own attempts.</summary>
    LetTargetExecute = 1L << 13,

    /// <summary>A new leader does not know that an operation is held back.</summary>
    ForgetHolds = 1L << 14,

    /// <summary>Let the agent act at once, whatever delay the attempt was given.</summary>
    SkipDelay = 1L << 15,

    /// <summary>Take the number of a removed node for a new one (breaks S5).</summary>
    ReuseNumbers = 1L << 16,

    /// <summary>Let lock managers join groups on a node that is being drained, or is an arbiter.</summary>
    IgnoreDraining = 1L << 17,

    /// <summary>Let a node say farewell while lock managers on it are in groups (breaks S3).</summary>
    LeaveBeforeGroups = 1L << 18,

    /// <summary>Never count how often a join token was used.</summary>
    ReuseTokens = 1L << 19,

    /// <summary>Have a node in maintenance switched off when it is down.</summary>
    IgnoreMaintenance = 1L << 20,

    /// <summary>Take the cluster for assembled although nodes were not seen.</summary>
    AssembleWithoutAll = 1L << 21,

    /// <summary>Declare lives down that are an operator's to decide about.</summary>
    FenceUnasked = 1L << 22,

    /// <summary>Take the vote from a node that is down and not fenced.</summary>
    DemoteUnfenced = 1L << 23,

    /// <summary>Leave the votes of removed nodes in the configuration.</summary>
    KeepRemovedVoters = 1L << 24,

    /// <summary>Never end stays for want of a quorum, whatever the policy.</summary>
    IgnoreNoQuorum = 1L << 25,

    /// <summary>Wait for members that do not acknowledge for ever.</summary>
    WaitForLateMembers = 1L << 26,

    /// <summary>One of two goes on without the other on whatever came of the attempt to switch it off.</summary>
    GoAloneUnproven = 1L << 27,

    /// <summary>One of two has the other switched off though it has just started.</summary>
    FenceFromBoot = 1L << 28,

    /// <summary>Of two, the one that is not favoured does not wait.</summary>
    NoTurns = 1L << 29,

    /// <summary>A group is ready once its first member has acknowledged (breaks S8: the others may still hold what they held).</summary>
    ReadyBeforeAllAcknowledged = 1L << 30,

    /// <summary>Start a group anew under the generation that it had (breaks S6: tokens begin with the generation).</summary>
    KeepGeneration = 1L << 31,

    /// <summary>Take evidence that is weaker than a group demands (breaks S3).</summary>
    TakeWeakEvidence = 1L << 32,

    /// <summary>A new leader does not count the leases that its predecessors may have granted (breaks S2).</summary>
    ForgetPredecessorsLeases = 1L << 33,

    /// <summary>Wait for the length of a lease, as if the clocks of all machines ran at one rate (breaks S2).</summary>
    IgnoreClockRates = 1L << 34,

    /// <summary>Grant leases before everything is known that earlier leaders left (breaks S2).</summary>
    GrantBeforeBarrier = 1L << 35,

    /// <summary>Grant leases although no majority is confirmed any more (breaks S2).</summary>
    GrantUnconfirmed = 1L << 36,

    /// <summary>Prolong the lease of a life whose end this leader has proposed (breaks S2).</summary>
    GrantToCondemned = 1L << 37,

    /// <summary>Count a lease from the arrival of its grant instead of from the request (breaks S2).</summary>
    CountLeaseFromArrival = 1L << 38,

    /// <summary>Take the members of a node's former life for ended though nothing says so (breaks S3 and S4).</summary>
    TrustFormerLives = 1L << 39,

    /// <summary>Ask no other member whether it reaches a silent one (breaks L3).</summary>
    SkipIndirectProbes = 1L << 40,

    /// <summary>Let members of lives that are over into groups (breaks S5).</summary>
    LetDeadJoinGroups = 1L << 41,

    /// <summary>Have nodes switched off without which there is no majority (breaks L1).</summary>
    FenceTheMajority = 1L << 42,

    /// <summary>Watch no former life of the leader's own node (breaks L2).</summary>
    IgnoreOwnFormerLife = 1L << 43,

    /// <summary>Go on with an operation however many of its attempts have failed.</summary>
    IgnoreAttemptsMax = 1L << 44,

    /// <summary>Answer a read that asked for the newest state from the state as it is here, whoever leads by now (breaks linearizability).</summary>
    ReadAtOnce = 1L << 45,

    /// <summary>Answer such a read once the leader has said how far the state must have come, before it has come there (breaks linearizability).</summary>
    ReadBehind = 1L << 46,

    /// <summary>One of two goes on having the other switched off though it hears it again (breaks L3).</summary>
    KeepStandoffOrders = 1L << 47,

    /// <summary>Let agents go on when the lease of their node has ended (breaks L3).</summary>
    ActWithoutLease = 1L << 48,

    /// <summary>Cut a node off while an order to let it in may still be carried out (breaks S3).</summary>
    IgnoreLateUnfencing = 1L << 49,

    /// <summary>Wait the less for such an order the earlier its attempt ended (breaks S3).</summary>
    ShortenUnfencingWait = 1L << 50,

    /// <summary>Accept "off" from a device that was never seen to report the node as on (breaks S9).</summary>
    TrustUnseenDevices = 1L << 51,

    /// <summary>Keep trusting a device that reported a running node as off (breaks S9).</summary>
    IgnoreOffWhileRunning = 1L << 52,

    /// <summary>Accept "off" although the target still answers (breaks S9).</summary>
    IgnoreHeardAfterOff = 1L << 53,

    /// <summary>Let a later reading overrule an off that did not finish (breaks S9).</summary>
    ForgetUnfinishedOff = 1L << 54,

    /// <summary>Accept a cut from a fabric device that has not unfenced the incarnation (breaks S9).</summary>
    TrustWithoutUnfencing = 1L << 55,

    /// <summary>Keep what a device has shown although it now selects another machine (breaks S9).</summary>
    TrustChangedDevices = 1L << 56,

    /// <summary>Take a new boot for proof while the former incarnation may hold its lease (breaks S3).</summary>
    TrustNewBootEarly = 1L << 57,

    /// <summary>Take a new boot for proof although the machine's identity has changed (breaks S3).</summary>
    TrustOtherMachine = 1L << 58,

    /// <summary>Make the oldest member that has not acknowledged pay, whatever the reports say (breaks L3).</summary>
    BlameOldestMember = 1L << 59,

    /// <summary>Take the end of a member for the end of the processes that hold its locks (breaks S3).</summary>
    IgnoreHolders = 1L << 60,

    /// <summary>Record no stall, of a group or of the log (breaks L4).</summary>
    HideStalls = 1L << 61,

    /// <summary>Let the deadlines of group members run while the leader can't commit (breaks L3).</summary>
    CountWhileCommitsStopped = 1L << 62,

    /// <summary>Grant leases in a new cluster before its feature level and its settings are in the log.</summary>
    GrantBeforeRules = 1L << 63,
}
