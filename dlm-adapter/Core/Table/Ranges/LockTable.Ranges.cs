namespace Cluster.Locks;

/// <content>
/// Resources with range locks. The grant rules are the same, applied among locks that overlap (<see cref="RangeEntry.Follows"/>);
/// a plain lock covers everything. A resource gets a <see cref="RangeIndex"/> with its first range lock, and keeps it until at
/// most one plain lock is left.
/// </content>
public sealed partial class LockTable
{
    // Each keeps a few kilobytes of empty trees.
    private const int MaxFreeIndexes = 256;

    private readonly Stack<RangeIndex> _freeIndexes = new();
    private readonly List<RangeEntry> _candidates = [];

    /// <summary>
    /// The range that a lock holds or waits for; null for a plain lock, and when there is none. If it <see
    /// cref="RangeTerms.Tests"/> a mode, with the lock that is in the way at this moment, whose node the table does not know.
    /// </summary>
    public RangeTerms? RangeOf(LockId id)
    {
        RangeEntry? entry = _locks.Find(id)?.Entry;
        if (entry?.Terms is not { Tests: LockMode tested } terms)
        {
            return entry?.Terms;
        }

        if (entry.Index.FindConflict(entry, tested) is not { } holder)
        {
            return terms with { Conflict = null };
        }

        LockRange range = _options.JoinsFamilies ? entry.Index.ExtentOf(holder) : holder.Range;
        return terms with
        {
            Conflict = new LockConflict(holder.Lock.Granted, range, holder.Lock.Id.Owner, default, holder.Terms?.Process ?? 0),
        };
    }

    private static TableLock? FirstLockOn(TableResource resource) =>
        resource.Granted.Head ?? resource.Queued?.Converting.Head ?? resource.Queued?.Waiting.Head;

    private static RangeIndex RangesOf(TableResource resource) => FirstLockOn(resource)!.Entry!.Index;

    // True for any two locks on a resource without ranges.
    private static bool Meet(TableLock one, TableLock other) => one.Entry?.Meets(other.Entry!) ?? true;

    // Called only where another operation is queued: without ranges, that one is ahead.
    private static bool PassesQueue(TableLock asked) => asked.Entry is { } entry && entry.Index.NextAhead(entry) is null;

    // True when a held lock excludes one that is not in the table yet.
    private static bool IsExcluded(TableResource resource, LockId id, LockMode mode, RangeTerms? range)
    {
        if (!resource.HasRanges)
        {
            return (resource.Held & ~LockCompatibility.CompatibleSet(mode)) != 0;
        }

        RangeIndex index = RangesOf(resource);
        return index.NextInWay(new RangeEntry(index, new TableLock { Id = id }, range, key: 0), mode) is not null;
    }

    private static void GrowIfWanted(RangeEntry granted, LockMode mode)
    {
        if (granted.Terms is { Grows: true } terms)
        {
            granted.Range = granted.Index.Grow(granted, mode);
            granted.Terms = terms with { Range = granted.Range };
        }
    }

    private static void IndexQueue(RangeIndex index, TableLock? head)
    {
        for (TableLock? plain = head; plain is not null; plain = plain.Next)
        {
            RangeEntry entry = index.Enter(plain, terms: null);
            if (plain.IsHeld)
            {
                plain.Resource!.Release(plain);
                index.Hold(entry);
            }

            if (plain.State != TableLockState.Granted)
            {
                index.Enqueue(entry, atHead: false);
            }
        }
    }

    // The lock is in no queue yet.
    private void EnterRanges(TableLock added, RangeTerms? terms)
    {
        TableResource resource = added.Resource!;
        if (resource.HasRanges)
        {
            RangesOf(resource).Enter(added, terms);
            return;
        }

        RangeIndex index = _freeIndexes.TryPop(out RangeIndex? free) ? free : new RangeIndex(_options.RangeMutations);
        IndexQueue(index, resource.Granted.Head);
        IndexQueue(index, resource.Queued?.Converting.Head);
        IndexQueue(index, resource.Queued?.Waiting.Head);
        resource.HasRanges = true;
        index.Enter(added, terms);
    }

    // The lock is in no queue any more.
    private void LeaveRanges(RangeEntry left, TableResource resource)
    {
        RangeIndex index = left.Index;
        index.Leave(left);
        RangeEntry? rest = FirstLockOn(resource)?.Entry;
        if (index.Count > 1 || rest?.Terms is not null)
        {
            return;
        }

        resource.HasRanges = false;
        if (rest is not null)
        {
            if (rest.Lock.State != TableLockState.Granted)
            {
                index.Dequeue(rest);
            }

            if (rest.Lock.IsHeld)
            {
                index.Release(rest);
                resource.Hold(rest.Lock);
            }

            index.Leave(rest);
        }

        if (_freeIndexes.Count < MaxFreeIndexes)
        {
            _freeIndexes.Push(index);
        }
    }

    // Rules 4 to 6, for the operations that overlap what has changed.
    private void RescanRanges(RangeIndex index, bool anyOrder)
    {
        while (index.TakeChanged() is { } changed)
        {
            for (RangeEntry? queued = null; (queued = index.NextQueued(changed, queued)) is not null;)
            {
                _candidates.Add(queued);
            }

            _candidates.Sort(static (left, right) => RangeEntry.CompareTurns(left, right));
            if (!TryGrantCandidates(index, anyOrder))
            {
                index.MarkChanged(changed);
            }

            _candidates.Clear();
        }
    }

    // False when a grant may have unblocked other operations: the scan starts again.
    private bool TryGrantCandidates(RangeIndex index, bool anyOrder)
    {
        foreach (RangeEntry candidate in _candidates)
        {
            TableLock queued = candidate.Lock;
            bool isConversion = queued.IsHeld;
            bool isUnordered = queued.Has(LockFlags.NoOrder) || (anyOrder && isConversion);
            if (!IsCompatible(queued, out LockMode mode) || !(isUnordered || PassesQueue(queued)))
            {
                continue;
            }

            Grant(queued, mode);
            if (isConversion || mode != queued.Requested)
            {
                return false;
            }

            // What followed this request conflicts with the lock that it has become, or is plain and a later candidate.
            index.TakeChanged();
        }

        return true;
    }

    private void TellHoldersInRange(RangeEntry blocked)
    {
        LockMode wanted = blocked.Lock.Requested;
        for (RangeEntry? holder = null; (holder = blocked.Index.NextInWay(blocked, wanted, holder)) is not null;)
        {
            TellOne(holder.Lock, wanted);
            if (Mutants.IsOn(blocked.Index.Mutations, RangeMutations.OneHolderNotified))
            {
                return;
            }
        }
    }

    // The modes that are waited for in a holder's range, as a set of bits.
    private static int WantedInRange(RangeEntry holder)
    {
        int wanted = 0;
        for (RangeEntry? queued = null; (queued = holder.Index.NextQueued(holder.Range, queued)) is not null;)
        {
            wanted |= holder.Meets(queued) ? 1 << (int)queued.Lock.Requested : 0;
        }

        return wanted;
    }

    // A resource may have far more holders than are shown. An operator looks for the waiters, and for what is in their way.
    private ResourceView ViewOfManyRanges(TableResource resource, RangeIndex index)
    {
        List<LockRecord> queued = [];
        TryCopyQueue(resource.Queued?.Converting.Head, MostLocksViewed / 2, queued);
        TryCopyQueue(resource.Queued?.Waiting.Head, MostLocksViewed / 2, queued);
        List<TableLock> holders =
        [
            .. queued.Select(each => index.NextInWay(_locks.Find(each.Id)!.Entry!, each.Requested)?.Lock)
                .OfType<TableLock>()
                .Where(holder => holder.State == TableLockState.Granted)
                .Distinct(),
        ];
        TableLock? other = resource.Granted.Head;
        for (; other is not null && holders.Count + queued.Count < MostLocksViewed; other = other.Next)
        {
            if (!holders.Contains(other))
            {
                holders.Add(other);
            }
        }

        List<LockRecord> locks = [.. holders.Select(ToRecord), .. queued];
        bool? isValid = resource.Value is null ? null : !resource.ValueNotValid;
        return new ResourceView(PathOf(resource), isValid, locks, index.Count - locks.Count);
    }
}
