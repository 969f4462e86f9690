namespace Cluster.Locks.Mastering;

/// <summary>
/// Deliberate faults, for canaries only: each breaks one promise, so that a test can show that its checker sees it.
/// </summary>
[Flags]
public enum LockSpaceMutations
{
    /// <summary>Correct.</summary>
    None = 0,

    /// <summary>
    /// Give away what departed members held as soon as the group stops, without waiting for the proof that they are stopped (S3).
    /// </summary>
    RecoverAtStop = 1 << 0,

    /// <summary>Grant in a new generation before all members have said that their locks are sent (S8).</summary>
    SkipLastBarrier = 1 << 1,

    /// <summary>Grant without the lease (S2).</summary>
    IgnoreLease = 1 << 2,

    /// <summary>Leave the generation out of new tokens (S6).</summary>
    ForgetGenerationInTokens = 1 << 3,

    /// <summary>Do not send again what a broken link may have lost.</summary>
    NeverRetransmit = 1 << 4,

    /// <summary>Keep what was adopted in a recovery pass that was broken off.</summary>
    KeepUnfinishedAdoptions = 1 << 5,

    /// <summary>Do not tell a holder that its mode was given up during its conversion (S8).</summary>
    HideDemotions = 1 << 6,

    /// <summary>Break a deadlock without a second look whether it was ever there as a whole.</summary>
    BreakUnconfirmed = 1 << 7,

    /// <summary>Refuse somebody else than the youngest of the lowest priority.</summary>
    WrongVictim = 1 << 8,

    /// <summary>Search for a deadlock once only, however long the wait.</summary>
    SearchOnce = 1 << 9,

    /// <summary>Do not tell who is refused for a deadlock who waited for whom.</summary>
    HideCycles = 1 << 10,

    /// <summary>Move a tree without waiting until its users have paused.</summary>
    MoveAtOnce = 1 << 11,

    /// <summary>Do not tell in a recovery which moves of trees it has cut short.</summary>
    ForgetMoves = 1 << 12,

    /// <summary>Do not tell the new master of a tree how far its tokens have counted (S6).</summary>
    LeaveTokensBehind = 1 << 13,

    /// <summary>Master by use beside a member that takes the lowest slot for the master of everything (S8).</summary>
    IgnoreOlderMembers = 1 << 14,

    /// <summary>Keep what was mastered by use when the lowest slot masters everything again.</summary>
    KeepTableOnFallback = 1 << 15,

    /// <summary>Do not tell a new master what was in the value blocks.</summary>
    LoseValues = 1 << 16,

    /// <summary>Take a value block for valid though who may have changed it has died.</summary>
    TrustDeadWriters = 1 << 17,

    /// <summary>Do not tell a new master which locks are sub-locks.</summary>
    ForgetParents = 1 << 18,

    /// <summary>Count this member's own pause as the others' silence (L3).</summary>
    CountOwnPause = 1 << 19,

    /// <summary>Report members that have departed as unreachable (L3).</summary>
    WatchDeparted = 1 << 20,

    /// <summary>Send no heartbeat on an idle link (L4).</summary>
    NoHeartbeats = 1 << 21,

    /// <summary>Report a phase to the coordinator before the other members have what was sent to them (S8).</summary>
    ReportBeforeDelivery = 1 << 22,

    /// <summary>Report a phase to the coordinator while messages of earlier generations are under way.</summary>
    LeaveEarlierMessagesBehind = 1 << 23,

    /// <summary>As coordinator, report the most common history for every master.</summary>
    OmitExceptions = 1 << 24,

    /// <summary>As coordinator, do not relay the unsettled trees (S8).</summary>
    RelayNoUnsettled = 1 << 25,

    /// <summary>As coordinator, do not relay the testimonies.</summary>
    RelayNoTestimonies = 1 << 26,

    /// <summary>Use a coordinator beside a member that expects reports from all.</summary>
    IgnoreMeshLimits = 1 << 27,

    /// <summary>Test only the links to the monitors, though none of them answers (L4).</summary>
    WaitForMonitors = 1 << 28,

    /// <summary>Test only the links to the monitors, though another member misses an answer (L4).</summary>
    IgnoreLinkAlarm = 1 << 29,
}
