namespace Cluster.Locks;

/// <summary>The edges of the wait-for graph on a resource with ranges.</summary>
internal static class RangeBlockers
{
    private static readonly Comparer<RangeEntry> LatestFirst =
        Comparer<RangeEntry>.Create(static (left, right) => RangeEntry.CompareTurns(right, left));

    /// <summary>See <see cref="LockTable.CopyBlockers(LockId, List{LockId})"/>.</summary>
    public static void CopyDirect(RangeEntry waiter, List<LockId> into)
    {
        for (RangeEntry? holder = null; (holder = NextHolder(waiter, holder)) is not null;)
        {
            into.Add(holder.Lock.Id);
        }

        for (RangeEntry? ahead = null; (ahead = NextAhead(waiter, ahead)) is not null;)
        {
            if (!ahead.Lock.IsHeld || !waiter.Lock.IsBlockedBy(ahead.Lock.Granted))
            {
                into.Add(ahead.Lock.Id);
            }
        }
    }

    /// <summary>
    /// See <see cref="LockTable.BlockersOf"/>. A request may wait behind a chain of others, each overlapping the next, for a
    /// holder that it does not overlap itself. The search confirms the last of the chain with its member, and takes the master's
    /// word for those between.
    /// </summary>
    public static void CopyHolders(RangeEntry waiter, List<LockBlocker> into)
    {
        HashSet<RangeEntry> reported = [waiter];
        List<RangeEntry> visited = [];
        SortedSet<RangeEntry> open = new(LatestFirst) { waiter };
        while (open.Min is { } queued)
        {
            open.Remove(queued);
            if (visited.Exists(later => WaitsForAllOf(later, queued)))
            {
                continue;
            }

            visited.Add(queued);
            (LockId behind, uint operation) = queued == waiter ? (default(LockId), 0u) : (queued.Lock.Id, queued.Lock.Operation);
            for (RangeEntry? holder = null; (holder = NextHolder(queued, holder)) is not null;)
            {
                if (reported.Add(holder))
                {
                    into.Add(new LockBlocker(holder.Lock.Id, holder.Lock.Operation, holder.Lock.Granted, behind, operation));
                }
            }

            if (Mutants.IsOn(waiter.Index.Mutations, RangeMutations.QueueHiddenFromSearch))
            {
                return;
            }

            for (RangeEntry? ahead = null; (ahead = NextAhead(queued, ahead)) is not null;)
            {
                open.Add(ahead);
            }
        }
    }

    // Then the earlier one adds no edge. This keeps a long queue for one range from costing its length squared.
    private static bool WaitsForAllOf(RangeEntry later, RangeEntry earlier) =>
        !later.Lock.IsHeld
        && !earlier.Lock.IsHeld
        && !later.Lock.Has(LockFlags.NoOrder | LockFlags.AltPr | LockFlags.AltCw)
        && (later.Terms is null || (later.Terms.Family == 0 && earlier.Terms is not null))
        && later.Range.Contains(earlier.Range)
        && LockCompatibility.Covers(later.Lock.Requested, earlier.Lock.Requested);

    private static RangeEntry? NextHolder(RangeEntry queued, RangeEntry? after)
    {
        do
        {
            after = queued.Index.NextInWay(queued, queued.Lock.Requested, after);
        }
        while (after is not null && !queued.Lock.IsBlockedBy(after.Lock.Granted));

        return after;
    }

    private static RangeEntry? NextAhead(RangeEntry queued, RangeEntry? after) =>
        queued.Lock.Has(LockFlags.NoOrder) ? null : queued.Index.NextAhead(queued, after);
}
