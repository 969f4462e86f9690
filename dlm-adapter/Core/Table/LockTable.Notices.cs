using System.Numerics;

namespace Cluster.Locks;

/// <content>Who is told that it stands in the way.</content>
public sealed partial class LockTable
{
    // Every holder in the way of a waiter was told of it: on its arrival, or when the holder was granted. A waiter that wants no
    // more than one of those has nobody to tell. (Conversions do not count: a converter is not told of its own wish.)
    private bool WaitersCover(TableResource resource, LockMode mode)
    {
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.NoticesRepeated))
        {
            return false;
        }

        if (resource.Queued is null || resource.HasRanges)
        {
            return false;
        }

        for (int waiting = resource.Queued.WaitWanted.Set; waiting != 0; waiting &= waiting - 1)
        {
            if (LockCompatibility.Covers((LockMode)BitOperations.TrailingZeroCount(waiting), mode))
            {
                return true;
            }
        }

        return false;
    }

    // A new holder may stand in the way of whoever is still queued.
    private void TellNewHolder(TableLock holder)
    {
        QueuedLocks queues = holder.Resource!.Queued!;
        int wanted = holder.Entry is { } entry ? WantedInRange(entry) : queues.WaitWanted.Set | queues.ConvertWanted.Set;
        for (LockMode mode = LockMode.EX; mode > LockMode.NL; mode--)
        {
            if ((wanted & (1 << (int)mode)) != 0)
            {
                TellOne(holder, mode);
            }
        }
    }

    private void TellHolders(TableLock blocked)
    {
        TableResource resource = blocked.Resource!;
        if (resource.HasRanges)
        {
            TellHoldersInRange(blocked.Entry!);
            return;
        }

        TellQueue(resource.Granted.Head, blocked);
        TellQueue(resource.Queued?.Converting.Head, blocked);
    }

    private void TellQueue(TableLock? head, TableLock blocked)
    {
        for (TableLock? holder = head; holder is not null; holder = holder.Next)
        {
            if (holder != blocked)
            {
                TellOne(holder, blocked.Requested);
            }
        }
    }

    // Notices concern the mode that was held, so each grant starts without any.
    private void ResetNotices(ref byte told)
    {
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.NoticesOutliveGrants))
        {
            return;
        }

        told = 0;
    }

    // A repeat is suppressed unless more is blocked than the holder knows of. PR and CW are neither more nor less than each
    // other, so one does not silence the other. An orphan has nobody to be told; who adopts it is told then.
    private void TellOne(TableLock holder, LockMode blocked)
    {
        if (LockCompatibility.AreCompatible(holder.Granted, blocked) || holder.Is(LockAttributes.Orphan))
        {
            return;
        }

        bool isRepeat = holder.WasToldOf(blocked);
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.NoticesRepeated))
        {
            isRepeat = false;
        }

        if (!isRepeat)
        {
            holder.Told |= (byte)(1 << (int)blocked);
            Notices.Add(new BlockingNotice(holder.Id, blocked));
        }
    }
}
