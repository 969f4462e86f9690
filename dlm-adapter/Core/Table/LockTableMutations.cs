namespace Cluster.Locks;

/// <summary>
/// Deliberate mistakes, for canaries only: each breaks one rule, so that a test can show that its comparison sees it.
/// </summary>
[Flags]
public enum LockTableMutations
{
    /// <summary>Correct.</summary>
    None = 0,

    /// <summary>Grant a new request although others wait (rule 2).</summary>
    RequestsOvertake = 1 << 0,

    /// <summary>Grant a QueCvt conversion although others wait (rule 3).</summary>
    QueuedConversionsOvertake = 1 << 1,

    /// <summary>Grant waiters although conversions wait (rule 4).</summary>
    WaitersOvertakeConversions = 1 << 2,

    /// <summary>Do not look at the queues after a cancel (rule 6).</summary>
    CancelGrantsNobody = 1 << 3,

    /// <summary>Queue conversions that wait for each other.</summary>
    DeadlocksUnseen = 1 << 4,

    /// <summary>Do not say that the granted mode was given up.</summary>
    DemotionUntold = 1 << 5,

    /// <summary>Do not say that the alternate mode was granted.</summary>
    AlternateUntold = 1 << 6,

    /// <summary>Let an unlock write the value block, whatever was held.</summary>
    ReadersWriteValue = 1 << 7,

    /// <summary>Take the value block for valid though who may have changed it has died.</summary>
    ValidAfterDeath = 1 << 8,

    /// <summary>Leave the value block invalid after a write.</summary>
    InvalidAfterWrite = 1 << 9,

    /// <summary>Tell holders again of what they know.</summary>
    NoticesRepeated = 1 << 10,

    /// <summary>Take a holder for told of what concerned the mode it held before.</summary>
    NoticesOutliveGrants = 1 << 11,

    /// <summary>Let a converted lock keep its token.</summary>
    TokensKept = 1 << 12,

    /// <summary>Let an orphan be adopted in any mode.</summary>
    OrphansInAnyMode = 1 << 13,

    /// <summary>Let persistent locks go with their owner.</summary>
    OrphansLost = 1 << 14,

    /// <summary>Let conversions wait past their deadline.</summary>
    ConversionsWaitOn = 1 << 15,

    /// <summary>Let a parent be unlocked, and its sub-locks with it.</summary>
    SubLocksGoWithParent = 1 << 16,

    /// <summary>Take the order of adopted conversions for what it was (rule 5).</summary>
    OrderKeptByNewMaster = 1 << 17,

    /// <summary>Take the value block for valid on the word of whoever has a copy.</summary>
    AnyCopyIsValid = 1 << 18,
}
