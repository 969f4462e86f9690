namespace Cluster.Locks;

/// <content>What a wait waits for: the edges of the wait-for graph.</content>
public sealed partial class LockTable
{
    /// <summary>
    /// Adds the locks that must change before this one's operation can be granted: who holds what excludes it, and who is before
    /// it in the order of the queues. Nothing when it does not wait.
    /// </summary>
    /// <returns>NotFound when there is no such lock.</returns>
    public LockCallResult CopyBlockers(LockId id, List<LockId> into)
    {
        if (PlaceOf(id) >= 0)
        {
            return LockCallResult.Accepted;
        }

        if (FindOwned(id) is not { } waiting)
        {
            return LockCallResult.NotFound;
        }

        if (waiting.State == TableLockState.Granted)
        {
            return LockCallResult.Accepted;
        }

        if (waiting.Entry is { } entry)
        {
            RangeBlockers.CopyDirect(entry, into);
            return LockCallResult.Accepted;
        }

        TableResource resource = waiting.Resource!;
        bool inOrder = !waiting.Has(LockFlags.NoOrder);
        CopyBlockers(resource.Granted.Head, waiting, isAhead: false, into);
        CopyBlockers(resource.Queued!.Converting.Head, waiting, isAhead: inOrder, into);
        if (waiting.State == TableLockState.Waiting && inOrder)
        {
            CopyBlockers(resource.Queued.Waiting.Head, waiting, isAhead: true, into);
        }

        return LockCallResult.Accepted;
    }

    private static void CopyBlockers(TableLock? head, TableLock waiting, bool isAhead, List<LockId> into)
    {
        for (TableLock? other = head; other is not null; other = other.Next)
        {
            if (other == waiting)
            {
                isAhead = false; // whoever comes after it in its own queue
            }
            else if (isAhead || (other.IsHeld && waiting.IsBlockedBy(other.Granted)))
            {
                into.Add(other.Id);
            }
        }
    }
}
