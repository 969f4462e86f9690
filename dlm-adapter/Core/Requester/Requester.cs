using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>What this member's users ask for.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>
    /// A user asks for a new lock. Its completion (<see cref="LockCompletion.Operation"/> 1) may be in <see cref="Effects"/> at
    /// once.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The mode is none of the six, the name is empty, the flags do not fit a new request, the terms are out of their bounds, or
    /// the parent is not held by this member or too deep in its tree.
    /// </exception>
    /// <exception cref="InvalidOperationException">The stay is over.</exception>
    /// <param name="resource">What to lock; with a parent the name below the parent's resource.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="now">The time.</param>
    /// <param name="terms">What happens when it is part of a deadlock.</param>
    /// <param name="parent">A lock that this member's user holds: the new one becomes its sub-lock.</param>
    public LockId Request(
        ResourceName resource,
        LockMode mode,
        LockFlags flags,
        MonotonicTime now,
        in WaitTerms terms = default,
        LockId parent = default)
    {
        if (State == LockSpaceState.Ended)
        {
            throw new InvalidOperationException(
                $"a lock on {resource} was asked for, but this stay in the lock space is over ({_endReason}); join again");
        }

        if (resource == default)
        {
            throw new ArgumentException("a lock was asked for without the name of a resource", nameof(resource));
        }

        if (!LockFlagRules.FitRequest(mode, flags) || !IsCarried(flags))
        {
            throw new ArgumentException($"a new lock in mode {mode} cannot be asked for with the flags {flags}", nameof(flags));
        }

        terms.Check();
        Enter(now);
        LocalLock? above = FindParent(parent, resource);
        Route route = above?.Route ?? UseRoute(resource);
        var asked = new LocalLock(++_lastNumber, route, terms.Owner) { Requested = mode, Flags = flags };
        if (above is not null)
        {
            Attach(asked, resource, above);
        }

        _locks.Add(asked);
        if (IsServing)
        {
            Ask(asked);
        }

        WaitIfAsking(asked, terms);
        return new LockId(Self, asked.Number);
    }

    /// <summary>
    /// A user asks for another mode of a granted lock. Completes like a request, with the next <see
    /// cref="LockCompletion.Operation"/>; until then rely only on <see cref="LockCompatibility.WhileConverting"/> (with <see
    /// cref="LockFlags.ConvDeadlk"/>: on nothing; with an alternate mode: on what is left of both).
    /// </summary>
    /// <exception cref="ArgumentException">The terms are out of their bounds.</exception>
    /// <param name="id">The lock.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="now">The time.</param>
    /// <param name="terms">What happens when it is part of a deadlock; its owner is that of the lock.</param>
    /// <param name="value">What to leave in the value block: see <see cref="LockTable.Convert"/>.</param>
    public LockCallResult Convert(
        LockId id, LockMode mode, LockFlags flags, MonotonicTime now, in WaitTerms terms = default, ValueContents value = default)
    {
        terms.Check();
        Enter(now);
        LockCallResult found = Find(id, out LocalLock? converted);
        if (found != LockCallResult.Accepted)
        {
            return found;
        }

        if (converted!.State != LocalLockState.Held || converted.Undelivered)
        {
            return LockCallResult.Busy;
        }

        bool writes = Writes(ValueBlockRules.OnGrant(converted.Mode, mode), flags);
        if (!LockFlagRules.FitConversion(converted.Mode, mode, flags)
            || !IsCarried(flags)
            || (writes && value.Length != ValueBlockSize))
        {
            return LockCallResult.InvalidArgument;
        }

        converted.State = LocalLockState.Asking;
        converted.Operation++;
        converted.Requested = mode;
        converted.Flags = flags;
        converted.SentTo = MemberId.None;
        SetWriting(converted, writes ? value : default);
        if (IsServing)
        {
            Ask(converted);
        }

        WaitIfAsking(converted, terms);

        return LockCallResult.Accepted;
    }

    /// <summary>
    /// A user gives up a granted lock. Done for the user at once: no completion follows. Busy while an operation is under way, unless
    /// <see cref="LockFlags.ForceUnlock"/> gives that up too. HasSubLocks while there are any: they go first.
    /// </summary>
    /// <param name="id">The lock.</param>
    /// <param name="now">The time.</param>
    /// <param name="flags">As for <see cref="LockTable.Unlock"/>.</param>
    /// <param name="value">What to leave in the value block: see <see cref="LockTable.Unlock"/>.</param>
    public LockCallResult Unlock(
        LockId id, MonotonicTime now, LockFlags flags = LockFlags.None, ValueContents value = default)
    {
        Enter(now);
        LockCallResult found = Find(id, out LocalLock? released);
        if (found != LockCallResult.Accepted)
        {
            return found;
        }

        bool isIdle = released!.State == LocalLockState.Held && !released.Undelivered;
        if (!isIdle && (flags & LockFlags.ForceUnlock) == 0)
        {
            return LockCallResult.Busy;
        }

        if (released.SubLocks > 0)
        {
            return LockCallResult.HasSubLocks;
        }

        // Its master may have granted a conversion under way to what writes.
        bool writes = Writes(isIdle ? ValueBlockRules.OnUnlock(released.Mode) : ValueTransfer.Written, flags);
        if (!LockFlagRules.FitUnlock(flags) || (writes && value.Length != ValueBlockSize))
        {
            return LockCallResult.InvalidArgument;
        }

        if (!isIdle && released.Operation == 1)
        {
            GiveUpRequest(released, isReported: false);
            return LockCallResult.Accepted;
        }

        released.Undelivered = false;
        SetWriting(released, writes ? value : default);
        Release(released, released.Route.Master, flags & ~LockFlags.ForceUnlock);
        return LockCallResult.Accepted;
    }

    /// <summary>
    /// A user no longer wants what it waits for. A new request completes as Canceled at once; a conversion completes as Canceled,
    /// or as Granted when that came first. Busy when nothing is under way.
    /// </summary>
    public LockCallResult Cancel(LockId id, MonotonicTime now)
    {
        Enter(now);
        LockCallResult found = Find(id, out LocalLock? canceled);
        if (found != LockCallResult.Accepted)
        {
            return found;
        }

        if (canceled!.State == LocalLockState.Held && !canceled.Undelivered)
        {
            return LockCallResult.Busy;
        }

        if (canceled.Operation == 1)
        {
            GiveUpRequest(canceled, isReported: true);
        }
        else if (canceled.Undelivered)
        {
            return LockCallResult.Accepted; // the conversion came first; its completion follows with the lease
        }
        else if (canceled.SentTo == MemberId.None)
        {
            canceled.State = LocalLockState.Held;
            EndWait(canceled);
            Report(canceled, LockStatus.Canceled);
        }
        else
        {
            canceled.CancelWanted = true;
            SendCancel(canceled);
        }

        return LockCallResult.Accepted;
    }

    // Whatever the master does with the request from now on, the user does not get the lock: so it is over for the user at once,
    // and the master is told to forget it, granted or not.
    private void GiveUpRequest(LocalLock canceled, bool isReported)
    {
        MemberId whoMayKnow = canceled.Undelivered ? canceled.Route.Master : canceled.SentTo;
        if (whoMayKnow == MemberId.None)
        {
            whoMayKnow = canceled.Formerly;
        }

        canceled.Undelivered = false;
        canceled.IsHeld = false;
        EndWait(canceled);
        if (isReported)
        {
            Report(canceled, LockStatus.Canceled);
        }

        if (whoMayKnow == MemberId.None)
        {
            Unlink(canceled);
        }
        else
        {
            Release(canceled, whoMayKnow, LockFlags.None);
        }
    }

    private void Release(LocalLock released, MemberId master, LockFlags flags)
    {
        Detach(released);
        EndWait(released);
        released.Flags = flags;
        released.State = LocalLockState.Releasing;
        released.SentTo = master;
        if (released.Route.IsPaused && master == released.Route.Master)
        {
            released.Route.Waiting.Add(released.Number);
        }
        else if (IsServing)
        {
            SendRelease(released);
        }
    }

    private static bool IsCarried(LockFlags flags) => (flags & ~Wire.BodyReader.CarriedFlags) == 0;

    private LockCallResult Find(LockId id, out LocalLock? found)
    {
        found = null;
        return id.Owner == Self && _locks.TryGetValue(id.Number, out found) && found.State != LocalLockState.Releasing
            ? LockCallResult.Accepted
            : LockCallResult.NotFound;
    }
}
