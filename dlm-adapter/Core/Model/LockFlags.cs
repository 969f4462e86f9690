namespace Cluster.Locks;

/// <summary>
/// How a request, a conversion or an unlock is to be treated. The words are those of the Linux and OpenVMS lock managers; their
/// CANCEL is <see cref="LockTable.Cancel"/>. Which flags fit which operation says <see cref="LockFlagRules"/>.
/// </summary>
[Flags]
public enum LockFlags : ushort
{
    /// <summary>Wait in order until granted.</summary>
    None = 0,

    /// <summary>Fail with <see cref="LockStatus.Again"/> rather than wait; holders in the way get no blocking notice.</summary>
    NoQueue = 1 << 0,

    /// <summary>With <see cref="NoQueue"/>: tell the holders in the way all the same.</summary>
    NoQueueBast = 1 << 1,

    /// <summary>
    /// Conversions only: go behind conversions that already wait. Legal only upwards: NL to anything, CR to CW or more, CW and PR
    /// to each other or more, PW to EX.
    /// </summary>
    QueCvt = 1 << 2,

    /// <summary>New NL requests only: granted at once, whatever waits.</summary>
    Expedite = 1 << 3,

    /// <summary>Not held to the order of its queue: granted as soon as it is compatible.</summary>
    NoOrder = 1 << 4,

    /// <summary>
    /// When it has to wait: at the head of its queue. A conversion goes to the end all the same when it waits for the mode of one that
    /// is queued: that one would wait for its turn behind it.
    /// </summary>
    HeadQue = 1 << 5,

    /// <summary>
    /// Conversions only: instead of failing with <see cref="LockStatus.Deadlock"/>, give up the granted mode (it becomes NL, the
    /// completion says <see cref="LockCompletion.Demoted"/>) and wait. Whoever sets it must not rely on the granted mode from
    /// this call on.
    /// </summary>
    ConvDeadlk = 1 << 6,

    /// <summary>Conversions only: queued even when that is a conversion deadlock; the caller breaks it.</summary>
    NoDlckWt = 1 << 7,

    /// <summary>
    /// Read or write the resource's value block with this operation, as <see cref="ValueBlockRules"/> says for the two modes.
    /// </summary>
    ValBlk = 1 << 8,

    /// <summary>
    /// Conversions and unlocks only: where the value block would be written, say that it is no longer valid instead. Counts more
    /// than <see cref="ValBlk"/>.
    /// </summary>
    IvValBlk = 1 << 9,

    /// <summary>New requests only: when its owner is gone, the granted lock stays as an orphan.</summary>
    Persistent = 1 << 10,

    /// <summary>
    /// New requests only: adopt an orphan of this resource in this mode. Ends as <see cref="LockStatus.Again"/> when there are
    /// orphans in other modes only, as <see cref="LockStatus.NotFound"/> when there are none; never waits. An adopted lock is
    /// persistent.
    /// </summary>
    Orphan = 1 << 11,

    /// <summary>Be content with PR when the mode asked for can't be granted. Not on conversions from PW and EX.</summary>
    AltPr = 1 << 12,

    /// <summary>The same with CW. Not together with <see cref="AltPr"/>.</summary>
    AltCw = 1 << 13,

    /// <summary>Unlocks only: also while the lock waits or is being converted.</summary>
    ForceUnlock = 1 << 14,

    /// <summary>The wait ends at the deadline given with the operation, as <see cref="LockStatus.TimedOut"/>.</summary>
    Timeout = 1 << 15,
}
