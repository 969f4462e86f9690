using Cluster.Consensus;

namespace Cluster.Locks;

/// <content>How waits end that were not granted, and how locks end.</content>
public sealed partial class LockTable
{
    private readonly WaitDeadlines _deadlines;

    /// <summary>
    /// The earliest deadline of a wait: <see cref="EndOverdueWaits"/> has something to do then. Null without one.
    /// </summary>
    public MonotonicTime? NextDeadline => _deadlines.Next;

    /// <summary>A waiter is removed; a converter falls back to the mode it holds. Either completes as Canceled.</summary>
    /// <returns>NotFound, or Busy when <paramref name="operation"/> is not what the lock waits for.</returns>
    public LockCallResult Cancel(LockId id, uint operation) => EndWaitOf(id, operation, LockStatus.Canceled);

    private LockCallResult EndWaitOf(LockId id, uint operation, LockStatus status)
    {
        if (FindOwned(id) is not { } waiter)
        {
            return LockCallResult.NotFound;
        }

        if (waiter.State == TableLockState.Granted || waiter.Operation != operation)
        {
            return LockCallResult.Busy;
        }

        EndWait(waiter, status);
        return LockCallResult.Accepted;
    }

    /// <summary>Ends all waits whose deadline is not after <see cref="Now"/>, the most overdue first.</summary>
    public void EndOverdueWaits()
    {
        while (_deadlines.TakeOverdue(Now) is TableLock overdue)
        {
            EndWait(overdue, LockStatus.TimedOut);
        }
    }

    /// <summary>Gives up a lock. No completion follows, not even of an operation under way.</summary>
    /// <param name="id">The lock.</param>
    /// <param name="flags">
    /// <see cref="LockFlags.ForceUnlock"/>: also while it waits or is being converted. <see cref="LockFlags.ValBlk"/> and <see
    /// cref="LockFlags.IvValBlk"/>: write the value block, or say that it is not valid, if PW or EX is held.
    /// </param>
    /// <param name="value">With ValBlk from PW or EX: the new contents, as long as the lock space's value blocks.</param>
    /// <returns>
    /// NotFound when there is none: a repeat, or it was never granted. Busy, HasSubLocks, or InvalidArgument for other flags.
    /// </returns>
    public LockCallResult Unlock(LockId id, LockFlags flags = LockFlags.None, ReadOnlySpan<byte> value = default)
    {
        if (!LockFlagRules.FitUnlock(flags))
        {
            return LockCallResult.InvalidArgument;
        }

        if ((flags & NotPlain) == 0 && PlaceOf(id) is >= 0 and int place)
        {
            UnlockPacked(place);
            return LockCallResult.Accepted;
        }

        if (FindOwned(id) is not { } released)
        {
            return LockCallResult.NotFound;
        }

        if (released.State != TableLockState.Granted && (flags & LockFlags.ForceUnlock) == 0)
        {
            return LockCallResult.Busy;
        }

        bool isParent = released.HasSubLocks;
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.SubLocksGoWithParent))
        {
            isParent = false;
        }

        if (isParent)
        {
            return LockCallResult.HasSubLocks;
        }

        TableResource resource = released.Resource!;
        bool writes = released.IsHeld && ValueBlockRules.OnUnlock(released.Granted) == ValueTransfer.Written;
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.ReadersWriteValue))
        {
            writes = true;
        }

        if (writes && !TryWriteValue(resource, flags, value))
        {
            return LockCallResult.InvalidArgument;
        }

        RemoveWithSubLocks(released);
        GrantFreed();
        PackIfPlain(resource);
        return LockCallResult.Accepted;
    }

    private void EndWait(TableLock ended, LockStatus status)
    {
        TableResource resource = ended.Resource!;
        if (ended.State == TableLockState.Waiting)
        {
            Dequeue(ended);
            Fail(ended, status);
        }
        else
        {
            FallBack(ended);
            EndUngranted(ended, status);
        }

        if (Mutants.IsOn(_options.Mutations, LockTableMutations.CancelGrantsNobody))
        {
            return;
        }

        Rescan(resource, anyOrder: false);
    }

    // A converter stands among the holders again, in the mode it has.
    private void FallBack(TableLock converted)
    {
        Dequeue(converted);
        converted.State = TableLockState.Granted;
        converted.Resource!.Granted.AddTail(converted);
    }

    // A new lock that was not granted ceases to exist. It stands in no queue any more, or never did.
    private void Fail(TableLock failed, LockStatus status)
    {
        Completions.Add(new LockCompletion(failed.Id, failed.Operation, status, LockMode.NL, FencingToken.None));
        Return(failed);
    }

    // A conversion that was not granted: its lock stays as it is.
    private void EndUngranted(TableLock converted, LockStatus status)
    {
        _deadlines.Remove(converted);
        Completions.Add(new LockCompletion(
            converted.Id, converted.Operation, status, converted.Granted, converted.Token, IsKnownDemoted(converted)));
    }

    private bool IsKnownDemoted(TableLock converted)
    {
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.DemotionUntold))
        {
            return false;
        }

        return converted.Is(LockAttributes.Demoted);
    }
}
