namespace Cluster.Locks;

/// <summary>
/// The locks of one resource by position, once one of them has a range: a tree for each mode held, so that compatible holders
/// cost nothing, and one for all that is queued. Every question costs only as much as overlaps the range in question.
/// </summary>
internal sealed class RangeIndex(RangeMutations mutations)
{
    private readonly IntervalTree?[] _held = new IntervalTree?[LockCompatibility.ModeCount];
    private IntervalTree? _queued;
    private LockRange? _changed;
    private long _counter;

    /// <summary>How many locks the resource has, in all queues.</summary>
    public int Count { get; private set; }

    public RangeMutations Mutations => mutations;

    /// <summary>Gives a lock its entry, which is in no tree yet.</summary>
    public RangeEntry Enter(TableLock added, RangeTerms? terms)
    {
        Count++;
        var entry = new RangeEntry(this, added, terms, ++_counter)
        {
            Parent = added.Parent,
            SubLocks = added.Branch?.SubLocks ?? 0,
        };
        added.Branch = entry;
        return entry;
    }

    /// <summary>Takes away an entry that is in no tree any more.</summary>
    public void Leave(RangeEntry entry)
    {
        Count--;
        entry.Lock.Branch = entry is { Parent: null, SubLocks: 0 }
            ? null
            : new TableBranch { Parent = entry.Parent, SubLocks = entry.SubLocks };
    }

    public void Hold(RangeEntry holder)
    {
        if (holder.Lock.Granted != LockMode.NL)
        {
            (_held[(int)holder.Lock.Granted] ??= new IntervalTree()).Add(holder);
        }
    }

    public void Release(RangeEntry holder)
    {
        if (holder.Lock.Granted != LockMode.NL)
        {
            _held[(int)holder.Lock.Granted]!.Remove(holder);
            MarkChanged(holder.Range);
        }
    }

    public void Enqueue(RangeEntry queued, bool atHead)
    {
        _counter++;
        queued.Turn = atHead ? -_counter : _counter;
        (_queued ??= new IntervalTree()).Add(queued);
        if (atHead)
        {
            MarkChanged(queued.Range);
        }
    }

    public void Dequeue(RangeEntry queued)
    {
        _queued!.Remove(queued);
        queued.Turn = long.MaxValue;
        if (Mutants.IsOn(Mutations, RangeMutations.CancelGrantsNothing))
        {
            return;
        }

        MarkChanged(queued.Range);
    }

    /// <summary>Queued operations that overlap this range may have become grantable.</summary>
    public void MarkChanged(LockRange range) =>
        _changed = _queued is not { IsEmpty: false } ? null
            : _changed is { } known ? new LockRange(Math.Min(known.First, range.First), Math.Max(known.Last, range.Last))
            : range;

    /// <summary>A range around all that was marked since the last call; null when nothing was.</summary>
    public LockRange? TakeChanged()
    {
        LockRange? changed = _changed;
        _changed = null;
        return changed;
    }

    /// <summary>The next holder that excludes a mode in the asker's range, after the previous result.</summary>
    public RangeEntry? NextInWay(RangeEntry asker, LockMode mode, RangeEntry? after = null)
    {
        LockRange range = asker.Range;
        if (Mutants.IsOn(Mutations, RangeMutations.LastPositionIgnored) && range.Last > range.First)
        {
            range = range with { Last = range.Last - 1 };
        }

        return NextInWay(asker, mode, range, after);
    }

    /// <summary>The next queued operation that overlaps a range, after the previous result.</summary>
    public RangeEntry? NextQueued(LockRange range, RangeEntry? after = null) => _queued?.Next(range, after);

    /// <summary>The next queued operation that must be granted before the asker's, after the previous result.</summary>
    public RangeEntry? NextAhead(RangeEntry asker, RangeEntry? after = null)
    {
        if (Mutants.IsOn(Mutations, RangeMutations.WaitersOvertaken))
        {
            return null;
        }

        do
        {
            after = NextQueued(asker.Range, after);
        }
        while (after is not null && !asker.Follows(after));

        return after;
    }

    /// <summary>
    /// The largest range around a grantable request that overlaps no incompatible holder, and no incompatible waiter that the
    /// request itself leaves alone. A waiter that the request overlaps has to wait for this lock anyway.
    /// </summary>
    public LockRange Grow(RangeEntry granted, LockMode mode)
    {
        LockRange asked = granted.Range;
        (ulong first, ulong last) = LockRange.Whole;
        for (LockMode held = LockMode.CR; held <= LockMode.EX; held++)
        {
            if (!LockCompatibility.AreCompatible(held, mode) && _held[(int)held] is { } holders)
            {
                first = Math.Max(first, (holders.LastBefore(asked.First) + 1) ?? first);
                last = Math.Min(last, (holders.FirstAfter(asked.Last) - 1) ?? last);
            }
        }

        if (Mutants.IsOn(Mutations, RangeMutations.GrowsOverHolders))
        {
            last = ulong.MaxValue;
        }

        if (Mutants.IsOn(Mutations, RangeMutations.GrowsOverWaiters))
        {
            return new LockRange(first, last);
        }

        for (RangeEntry? queued = null; (queued = NextQueued(new LockRange(first, last), queued)) is not null;)
        {
            if (!LockCompatibility.AreCompatible(queued.Lock.Requested, mode))
            {
                first = queued.Range.Last < asked.First ? queued.Range.Last + 1 : first;
                last = queued.Range.First > asked.Last ? queued.Range.First - 1 : last;
            }
        }

        return new LockRange(first, last);
    }

    /// <summary>A holder that excludes a mode in the asker's range, for a user to see; null when there is none.</summary>
    public RangeEntry? FindConflict(RangeEntry asker, LockMode mode)
    {
        RangeEntry? found = NextInWay(asker, mode);
        if (found is not { Terms.Family: not 0 })
        {
            return found;
        }

        // A family replaces a lock by taking newer ones first. The release of the old one may still be on its way.
        var common = new LockRange(Math.Max(asker.Range.First, found.Range.First), Math.Min(asker.Range.Last, found.Range.Last));
        for (RangeEntry? other = null; (other = NextInWay(asker, mode, common, other)) is not null;)
        {
            found = other.IsRelatedTo(found) && other.Lock.Id.Number > found.Lock.Id.Number ? other : found;
        }

        return found;
    }

    /// <summary>The unbroken range around a holder that its family holds in the same mode.</summary>
    public LockRange ExtentOf(RangeEntry holder)
    {
        (ulong first, ulong last) = holder.Range;
        while (first > 0 && RelativeAt(holder, first - 1) is { } before)
        {
            first = before.Range.First;
        }

        while (last < ulong.MaxValue && RelativeAt(holder, last + 1) is { } after)
        {
            last = after.Range.Last;
        }

        return new LockRange(first, last);
    }

    private RangeEntry? RelativeAt(RangeEntry holder, ulong position)
    {
        RangeEntry? found = null;
        do
        {
            found = _held[(int)holder.Lock.Granted]!.Next(new LockRange(position, position), found);
        }
        while (found is not null && !found.IsRelatedTo(holder));

        return found;
    }

    private RangeEntry? NextInWay(RangeEntry asker, LockMode mode, LockRange range, RangeEntry? after)
    {
        for (LockMode held = after?.Lock.Granted ?? LockMode.CR; held <= LockMode.EX; held++)
        {
            if (LockCompatibility.AreCompatible(held, mode) || _held[(int)held] is not { } holders)
            {
                continue;
            }

            while ((after = holders.Next(range, after)) is not null)
            {
                if (asker.Meets(after))
                {
                    return after;
                }
            }
        }

        return null;
    }
}
