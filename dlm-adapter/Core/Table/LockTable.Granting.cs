using Cluster.Consensus;

namespace Cluster.Locks;

/// <content>The grant rules.</content>
public sealed partial class LockTable
{
    // Rules 1 and 2. The lock stands in no queue yet.
    private void ArriveAtRequest(TableLock asked, MonotonicTime deadline)
    {
        TableResource resource = asked.Resource!;
        bool inTurn = resource.Queued is null || asked.Has(LockFlags.NoOrder) || PassesQueue(asked);
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.RequestsOvertake))
        {
            inTurn = true;
        }

        if (asked.Has(LockFlags.Expedite))
        {
            Grant(asked, asked.Requested, isQueued: false);
        }
        else if (inTurn && IsCompatible(asked, out LockMode mode))
        {
            Grant(asked, mode, isQueued: false);
        }
        else if (asked.Has(LockFlags.NoQueue))
        {
            if (asked.Has(LockFlags.NoQueueBast))
            {
                TellHolders(asked);
            }

            Obstacles?.Record(asked);
            Fail(asked, LockStatus.Again);
        }
        else
        {
            Enqueue(asked, deadline);
            if (asked.Has(LockFlags.HeadQue))
            {
                Rescan(resource, anyOrder: false);
            }
        }
    }

    // A conversion is asked for: in place, refused, or queued.
    private void ArriveAtConversion(TableLock converted, MonotonicTime deadline)
    {
        TableResource resource = converted.Resource!;
        if (GrantInPlace(converted))
        {
            return;
        }

        if (converted.Has(LockFlags.NoQueue))
        {
            if (converted.Has(LockFlags.NoQueueBast))
            {
                TellHolders(converted);
            }

            Obstacles?.Record(converted);
            EndUngranted(converted, LockStatus.Again);
            return;
        }

        if (converted.Has(LockFlags.HeadQue) && WaitsForQueued(converted))
        {
            converted.Flags &= ~LockFlags.HeadQue;
        }

        bool demotedNow = false;
        if (!converted.Has(LockFlags.NoDlckWt) && IsConversionDeadlock(converted))
        {
            if (!converted.Has(LockFlags.ConvDeadlk))
            {
                EndUngranted(converted, LockStatus.Deadlock);
                return;
            }

            Demote(converted);
            demotedNow = true;
            if (GrantInPlace(converted))
            {
                return;
            }
        }

        resource.Granted.Remove(converted);
        converted.State = TableLockState.Converting;
        Enqueue(converted, deadline);
        if (demotedNow || converted.Has(LockFlags.HeadQue))
        {
            Rescan(resource, anyOrder: false);
        }
    }

    // Rule 3.
    private bool GrantInPlace(TableLock converted)
    {
        TableResource resource = converted.Resource!;
        bool inTurn = !converted.Has(LockFlags.QueCvt)
            || !resource.HasConversions
            || converted.Has(LockFlags.NoOrder)
            || PassesQueue(converted);
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.QueuedConversionsOvertake))
        {
            inTurn = true;
        }

        if (!inTurn || !IsCompatible(converted, out LockMode mode))
        {
            return false;
        }

        Grant(converted, mode);
        Rescan(resource, anyOrder: false);
        return true;
    }

    // The mode asked for, or the alternate one, goes together with what the others hold.
    private static bool IsCompatible(TableLock asked, out LockMode mode)
    {
        TableResource resource = asked.Resource!;
        mode = asked.Requested;
        if (!resource.Conflicts(mode, asked))
        {
            return true;
        }

        mode = LockFlagRules.Alternate(mode, asked.Flags);
        return mode != asked.Requested && !resource.Conflicts(mode, asked);
    }

    /// <summary>
    /// A queued conversion waits for the mode that the newcomer holds, and the newcomer would wait for it: because of the mode
    /// that it holds, or because it stands before the newcomer in the queue and only the head is granted (rule 4).
    /// </summary>
    private bool IsConversionDeadlock(TableLock newcomer)
    {
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.DeadlocksUnseen))
        {
            return false;
        }

        bool inOrder = !newcomer.Has(LockFlags.NoOrder) && !newcomer.Has(LockFlags.HeadQue);
        for (TableLock? queued = newcomer.Resource!.Queued?.Converting.Head; queued is not null; queued = queued.Next)
        {
            if (queued.IsBlockedBy(newcomer.Granted)
                && (inOrder || newcomer.IsBlockedBy(queued.Granted))
                && Meet(newcomer, queued))
            {
                return true;
            }
        }

        return false;
    }

    // At the head it would wait for the mode of a conversion that waits behind it for its turn: a deadlock that nobody breaks.
    private static bool WaitsForQueued(TableLock newcomer)
    {
        for (TableLock? queued = newcomer.Resource!.Queued?.Converting.Head; queued is not null; queued = queued.Next)
        {
            if (newcomer.IsBlockedBy(queued.Granted) && Meet(newcomer, queued))
            {
                return true;
            }
        }

        return false;
    }

    private static void Demote(TableLock demoted)
    {
        TableResource resource = demoted.Resource!;
        resource.Release(demoted);
        demoted.Granted = LockMode.NL;
        demoted.Believed = LockMode.NL;
        demoted.Set(LockAttributes.Demoted, true);
        demoted.Set(LockAttributes.UsesValue, false);
        demoted.Told = 0;
    }

    // Rules 4 to 6.
    private void Rescan(TableResource resource, bool anyOrder)
    {
        if (resource.HasRanges)
        {
            RescanRanges(RangesOf(resource), anyOrder);
            return;
        }

        while (resource.Queued is { } queued && GrantOneConversion(queued, anyOrder))
        {
        }

        TableLock? waiter = resource.Queued?.Waiting.Head;
        while (waiter is not null)
        {
            TableLock? next = waiter.Next;
            bool isNext = waiter == resource.Queued!.Waiting.Head && !resource.HasConversions;
            if (Mutants.IsOn(_options.Mutations, LockTableMutations.WaitersOvertakeConversions))
            {
                isNext = waiter == resource.Queued.Waiting.Head;
            }

            if ((isNext || waiter.Has(LockFlags.NoOrder)) && IsCompatible(waiter, out LockMode mode))
            {
                Grant(waiter, mode);
            }
            else if (resource.Queued.Unordered == 0)
            {
                break;
            }

            waiter = next;
        }
    }

    private bool GrantOneConversion(QueuedLocks queues, bool anyOrder)
    {
        for (TableLock? queued = queues.Converting.Head; queued is not null; queued = queued.Next)
        {
            bool inTurn = queued == queues.Converting.Head || anyOrder || queued.Has(LockFlags.NoOrder);
            if (inTurn && IsCompatible(queued, out LockMode mode))
            {
                Grant(queued, mode);
                return true;
            }

            if (!anyOrder && queues.Unordered == 0)
            {
                return false;
            }
        }

        return false;
    }

    // Wherever the lock stands, it is a holder now. One that is new here, or was an orphan, held nothing of its owner's before.
    private void Grant(TableLock granted, LockMode mode, bool isQueued = true)
    {
        TableResource resource = granted.Resource!;
        LockMode? before = granted.IsHeld && !granted.Is(LockAttributes.Orphan) ? granted.Granted : null;
        if (granted.IsHeld)
        {
            resource.Release(granted);
        }

        if (isQueued)
        {
            Dequeue(granted);
        }

        _deadlines.Remove(granted);
        granted.State = TableLockState.Granted;
        granted.Granted = mode;
        granted.Believed = mode;
        ResetNotices(ref granted.Told);
        granted.Set(LockAttributes.Orphan, false);
        granted.Set(LockAttributes.UsesValue, granted.Has(LockFlags.ValBlk));
        granted.Token = IssueToken(granted.Token, isNew: before is null);
        if (resource.HasRanges && before is null)
        {
            GrowIfWanted(granted.Entry!, mode);
        }

        resource.Hold(granted);
        resource.Granted.AddTail(granted);
        Grants++;
        var completion = new LockCompletion(
            granted.Id, granted.Operation, LockStatus.Granted, mode, granted.Token, IsKnownDemoted(granted))
        {
            AltMode = mode != granted.Requested,
            IsRange = resource.HasRanges && granted.Entry!.Terms is not null,
        };
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.AlternateUntold))
        {
            completion = completion with { AltMode = false };
        }

        Completions.Add(granted.Has(LockFlags.ValBlk) ? WithValue(completion, resource, before) : completion);
        if (resource.Queued is not null)
        {
            TellNewHolder(granted);
        }
    }

    private void Enqueue(TableLock queued, MonotonicTime deadline)
    {
        TableResource resource = queued.Resource!;
        bool holdersKnow = WaitersCover(resource, queued.Requested);
        AddToQueue(queued, atHead: queued.Has(LockFlags.HeadQue));
        if (queued.Has(LockFlags.Timeout) && queued.DeadlineAt == 0)
        {
            _deadlines.Add(queued, deadline);
        }

        if (!holdersKnow)
        {
            TellHolders(queued);
        }
    }

    private void AddToQueue(TableLock queued, bool atHead)
    {
        TableResource resource = queued.Resource!;
        if (resource.Queued is null)
        {
            resource.Queued = _freeQueues.TryPop(out QueuedLocks? free) ? free : new QueuedLocks();
            _contended.Add(resource.Queued, resource);
        }

        resource.Queued.Add(queued, atHead);
        queued.Entry?.Index.Enqueue(queued.Entry, atHead);
    }

    private void Dequeue(TableLock queued)
    {
        TableResource resource = queued.Resource!;
        if (queued.State == TableLockState.Granted)
        {
            resource.Granted.Remove(queued);
        }
        else if (resource.Queued is { } queues)
        {
            queues.Remove(queued);
            queued.Entry?.Index.Dequeue(queued.Entry);
            if (queues.IsEmpty)
            {
                resource.Queued = null;
                _contended.Remove(queues);
                _freeQueues.Push(queues);
            }
        }
    }
}
