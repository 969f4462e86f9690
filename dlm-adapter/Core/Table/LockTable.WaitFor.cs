using System.Numerics;

namespace Cluster.Locks;

/// <content>The wait-for graph as a search for deadlocks wants it: from who waits to who holds, however long the queue.</content>
public sealed partial class LockTable
{
    /// <summary>
    /// The held locks that keep an operation waiting, itself or somebody who has to be granted before it; empty when it does not
    /// wait. That those before it have to give up again what they get does not count: while they wait they are kept waiting by
    /// the same locks.
    /// </summary>
    public List<LockBlocker> BlockersOf(LockId id, uint operation)
    {
        var blockers = new List<LockBlocker>();
        if (PlaceOf(id) >= 0 || FindOwned(id) is not { } waiter || waiter.State == TableLockState.Granted || waiter.Operation != operation)
        {
            return blockers;
        }

        if (waiter.Entry is { } entry)
        {
            RangeBlockers.CopyHolders(entry, blockers);
            return blockers;
        }

        TableResource resource = waiter.Resource!;
        var before = new KeptWaiting[LockCompatibility.ModeCount];
        if (!waiter.Has(LockFlags.NoOrder))
        {
            int open = ModesBesides(waiter);
            LockQueue own = waiter.State == TableLockState.Waiting ? resource.Queued!.Waiting : resource.Queued!.Converting;
            NotePredecessors(own, waiter == own.Head ? null : waiter.Previous, before, ref open);
            if (waiter.State == TableLockState.Waiting)
            {
                NotePredecessors(resource.Queued.Converting, resource.Queued.Converting.Tail, before, ref open);
            }
        }

        AddHolders(resource.Granted.Head, waiter, before, blockers);
        AddHolders(resource.Queued!.Converting.Head, waiter, before, blockers);
        return blockers;
    }

    /// <summary>
    /// Ends a wait that is part of a deadlock, as <see cref="LockStatus.Deadlock"/>: a waiter is removed, a converter falls back
    /// to the mode it holds.
    /// </summary>
    /// <returns>NotFound, or Busy when <paramref name="operation"/> is not what the lock waits for.</returns>
    public LockCallResult BreakDeadlock(LockId id, uint operation) => EndWaitOf(id, operation, LockStatus.Deadlock);

    /// <summary>The locks on a resource that is below no other: granted, converting, waiting, each in the order of its queue.</summary>
    public List<(LockId Id, TableLockView View)> LocksOn(ResourceName name)
    {
        var records = new List<LockRecord>();
        if (_roots.Find(name) is >= 0 and int place)
        {
            CopyLocks(place, records);
        }

        var locks = new List<(LockId, TableLockView)>();
        foreach (LockRecord listed in records)
        {
            TryGetLock(listed.Id, out TableLockView view);
            locks.Add((listed.Id, view));
        }

        return locks;
    }

    // The held modes that do not keep this one waiting themselves, as a set of bits.
    private static int ModesBesides(TableLock waiter)
    {
        int besides = 0;
        for (int held = waiter.Resource!.Held; held != 0; held &= held - 1)
        {
            int mode = BitOperations.TrailingZeroCount(held);
            besides |= waiter.IsBlockedBy((LockMode)mode) ? 0 : 1 << mode;
        }

        return besides;
    }

    // From the nearest on, until two are known for each mode: a long queue is seldom walked far.
    private static void NotePredecessors(in LockQueue queue, TableLock? nearest, KeptWaiting[] before, ref int open)
    {
        for (TableLock? queued = nearest; queued is not null && open != 0; queued = queued == queue.Head ? null : queued.Previous)
        {
            for (int modes = open; modes != 0; modes &= modes - 1)
            {
                int mode = BitOperations.TrailingZeroCount(modes);
                if (!queued.IsBlockedBy((LockMode)mode))
                {
                    continue;
                }

                if (before[mode].Last is null)
                {
                    before[mode] = new KeptWaiting(queued, LastButOne: null);
                }
                else
                {
                    before[mode] = before[mode] with { LastButOne = queued };
                    open &= ~(1 << mode);
                }
            }
        }
    }

    private static void AddHolders(TableLock? head, TableLock waiter, KeptWaiting[] before, List<LockBlocker> blockers)
    {
        for (TableLock? holder = head; holder is not null; holder = holder.Next)
        {
            if (holder == waiter)
            {
                continue;
            }

            KeptWaiting kept = before[(int)holder.Granted];
            TableLock? behind = kept.Last == holder ? kept.LastButOne : kept.Last; // no conversion waits for itself
            if (waiter.IsBlockedBy(holder.Granted))
            {
                blockers.Add(new LockBlocker(holder.Id, holder.Operation, holder.Granted));
            }
            else if (behind is not null)
            {
                blockers.Add(new LockBlocker(holder.Id, holder.Operation, holder.Granted, behind.Id, behind.Operation));
            }
        }
    }

    // Of those that a held mode keeps waiting, the two nearest.
    private readonly record struct KeptWaiting(TableLock? Last, TableLock? LastButOne);
}
