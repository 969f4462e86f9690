using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks;

/// <summary>
/// The locks of all resources that one member masters. Pure: what happens comes out in <see cref="Completions"/> and <see
/// cref="Notices"/>, which the caller reads and clears. It grants whenever the rules allow it: whoever may not grant now (no
/// lease, recovery) must not call it now.
/// </summary>
/// <remarks>
/// The rules are those of the Linux lock manager (<c>fs/dlm/lock.c</c>, <c>_can_be_granted</c>), numbered here: (1) an Expedite
/// request is always granted; (2) a new request is granted at once only when nobody is queued and nobody holds an incompatible
/// mode; (3) a conversion is granted in place when it is compatible, with QueCvt only when no conversion is queued; (4) from the
/// queues, only the head conversion is granted, and the head waiter once no conversion is queued; NoOrder is not held to this;
/// (5) after a new master adopted locks, its first pass grants conversions in any order, because their order died with the old
/// master; (6) after each conversion, unlock and cancel the queues are looked at again, from the start after each granted
/// conversion. They are also looked at when a lock goes to the head of its queue (HeadQue): Linux leaves it to wait for nobody
/// until something else happens.
/// </remarks>
public sealed partial class LockTable
{
    private readonly LockTableOptions _options;
    private readonly ResourceIndex _subResources = new();
    private readonly LockIndex _locks = new();
    private ulong _tokenCounter;

    /// <summary>Makes an empty table.</summary>
    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    public LockTable(LockTableOptions? options = null)
    {
        _options = options ?? new LockTableOptions();
        _options.Check();
        _orphanRules = new OrphanRules(_options.Mutations);
        _deadlines = new WaitDeadlines(_options.Mutations);
    }

    /// <summary>Operations that ended, in order.</summary>
    public List<LockCompletion> Completions { get; } = [];

    /// <summary>Holders to be told that they stand in the way, in order; for one lock always after its completion.</summary>
    public List<BlockingNotice> Notices { get; } = [];

    /// <summary>
    /// The time of the current input: since when a resource is unused, and which waits are over, is judged by it.
    /// </summary>
    public MonotonicTime Now { get; set; }

    /// <summary>Records why tries are refused; null if the caller does not ask for that.</summary>
    internal TryObstacles? Obstacles { get; init; }

    /// <summary>The generation that new tokens carry.</summary>
    public Generation Generation { get; private set; }

    /// <summary>How far the tokens of this generation have counted.</summary>
    public ulong TokenCounter => _tokenCounter;

    /// <summary>How many levels of resources a tree may have, its root included.</summary>
    public int MaxDepth => _options.MaxDepth;

    /// <summary>Grants made so far.</summary>
    public long Grants { get; private set; }

    /// <summary>How many resources there are, unused ones included.</summary>
    public int ResourceCount => _roots.Count + _subResources.Count;

    /// <summary>How many locks there are, in all queues.</summary>
    public int LockCount => _locks.Count + _roots.NumberedCount;

    /// <summary>A new generation: tokens carry it, and their counter starts again.</summary>
    public void StartGeneration(Generation generation)
    {
        Generation = generation;
        _tokenCounter = 0;
    }

    /// <summary>
    /// Tokens count on from <paramref name="floor"/>, if they have not come that far: another master of this generation has used
    /// those below.
    /// </summary>
    public void RaiseTokenCounter(ulong floor) => _tokenCounter = Math.Max(_tokenCounter, floor);

    /// <summary>A new lock. Its resource comes into being with it.</summary>
    /// <param name="name">What it is on; with a parent, the name below the parent's resource.</param>
    /// <param name="id">The new lock.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it; <see cref="LockFlagRules.FitRequest"/>.</param>
    /// <param name="operation">Comes back with the completion.</param>
    /// <param name="parent">A lock of the same owner, granted: the new one becomes its sub-lock.</param>
    /// <param name="deadline">
    /// With <see cref="LockFlags.Timeout"/>: when the wait ends, by the clock of <see cref="Now"/>.
    /// </param>
    /// <param name="range">The part of the resource; null for all of it.</param>
    /// <returns>Busy when the lock exists; else what is wrong with the flags, the parent or the numbers.</returns>
    public LockCallResult Request(
        ResourceName name,
        LockId id,
        LockMode mode,
        LockFlags flags,
        uint operation,
        LockId parent = default,
        MonotonicTime deadline = default,
        RangeTerms? range = null)
    {
        if (!LockFlagRules.FitRequest(mode, flags) || (range is not null && RangeTerms.FindFault(range.Range, flags) is not null))
        {
            return LockCallResult.InvalidArgument;
        }

        if (Exists(id))
        {
            return LockCallResult.Busy;
        }

        TableLock? above = null;
        LockCallResult fit = parent.Equals(default) ? LockCallResult.Accepted : FindParent(parent, id.Owner, flags, out above);
        if (fit != LockCallResult.Accepted)
        {
            return fit;
        }

        if ((flags & LockFlags.Orphan) != 0)
        {
            AdoptOrphan(name, id, mode, flags, operation, above);
            return LockCallResult.Accepted;
        }

        if (LockCount >= _options.MaxLocks)
        {
            return LockCallResult.OutOfResources;
        }

        if (above is null && range is null && TryRequestPacked(name, id, mode, flags, operation))
        {
            return LockCallResult.Accepted;
        }

        TableLock asked = Rent(id, GetOrAdd(above?.Resource, name, Generation.Zero), above, operation, range);
        asked.State = TableLockState.Waiting;
        asked.Requested = mode;
        asked.Flags = flags;
        asked.Set(LockAttributes.Persistent, asked.Has(LockFlags.Persistent));
        ArriveAtRequest(asked, deadline);
        return LockCallResult.Accepted;
    }

    /// <summary>
    /// Another mode for a granted lock. An operation that is not newer than the lock's newest is a repeat and changes nothing.
    /// </summary>
    /// <param name="id">The lock.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it; <see cref="LockFlagRules.FitConversion"/>.</param>
    /// <param name="operation">Comes back with the completion.</param>
    /// <param name="value">
    /// With <see cref="LockFlags.ValBlk"/>, where <see cref="ValueBlockRules.OnGrant"/> says Written: the new contents, as long
    /// as the lock space's value blocks. Else it may be left out.
    /// </param>
    /// <param name="deadline">
    /// With <see cref="LockFlags.Timeout"/>: when the wait ends, by the clock of <see cref="Now"/>.
    /// </param>
    /// <returns>NotFound, Busy when an operation is under way, InvalidArgument when the flags do not fit the modes.</returns>
    public LockCallResult Convert(
        LockId id,
        LockMode mode,
        LockFlags flags,
        uint operation,
        ReadOnlySpan<byte> value = default,
        MonotonicTime deadline = default)
    {
        if ((flags & NotPlain) == 0 && PlaceOf(id) is >= 0 and int place)
        {
            return ConvertPacked(place, mode, flags, operation);
        }

        if (FindOwned(id) is not { } converted)
        {
            return LockCallResult.NotFound;
        }

        if (operation <= converted.Operation)
        {
            return LockCallResult.Accepted;
        }

        if (converted.State != TableLockState.Granted)
        {
            return LockCallResult.Busy;
        }

        if (!LockFlagRules.FitConversion(converted.Granted, mode, flags)
            || ((flags & RangeTerms.InvalidFlags) != 0 && converted.Entry?.Terms is not null))
        {
            return LockCallResult.InvalidArgument;
        }

        // Whoever may write the value block excludes everybody that could make a conversion downwards wait: what is written here
        // is granted at once.
        if (ValueBlockRules.OnGrant(converted.Granted, mode) == ValueTransfer.Written
            && !TryWriteValue(converted.Resource!, flags, value))
        {
            return LockCallResult.InvalidArgument;
        }

        converted.Operation = operation;
        converted.Requested = mode;
        converted.Flags = flags;
        converted.Set(LockAttributes.Demoted, false);
        ArriveAtConversion(converted, deadline);
        return LockCallResult.Accepted;
    }

    private bool Exists(LockId id) => PlaceOf(id) >= 0 || _locks.Find(id) is not null;

    private FencingToken IssueToken(FencingToken former, bool isNew)
    {
        _tokenCounter++;
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.TokensKept) && !isNew)
        {
            return former;
        }

        return FencingToken.Compose(Generation, _tokenCounter);
    }
}
