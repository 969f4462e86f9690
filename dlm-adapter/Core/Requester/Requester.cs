using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// What this member's users ask for; <see cref="LockSpaceCore"/> documents each call. A sub-lock goes to the master of the root's
/// resource, which has its parent, and moves to a new master behind it.
/// </summary>
internal sealed class Requester(
    LockSpaceView view,
    LocalLocks locks,
    RouteCache routes,
    PendingWaits waits,
    AnswerReceiver answers,
    OperationSender sender,
    int maxDepth)
{
    public int LockCount => locks.Count;

    public int KeptReleases => locks.KeptReleases.Count;

    /// <summary>True when a message can carry these flags.</summary>
    public static bool IsCarried(LockFlags flags) => (flags & ~Wire.BodyReader.CarriedFlags) == 0;

    public LockId Request(ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms, LockId parent)
    {
        LocalLock? above = FindParent(parent, resource);
        Route route = above?.Route ?? routes.Use(resource);
        ulong number = locks.NewestNumber + 1;
        LocalLock asked = terms.Range is { } range
            ? new LocalRangeLock(number, route, terms.Owner, range)
            : new LocalLock(number, route, terms.Owner);
        asked.Requested = mode;
        asked.Flags = flags;
        if (above is not null)
        {
            asked.Attach(resource, above);
        }

        locks.Add(asked);
        view.Summary?.Add(route.Name);
        if (sender.MaySend(asked))
        {
            sender.Ask(asked);
        }

        waits.BeginIfAsking(asked, terms);
        return new LockId(view.Self, asked.Number);
    }

    public LockCallResult Convert(LockId id, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value)
    {
        if (Find(id) is not { } converted)
        {
            return LockCallResult.NotFound;
        }

        if (converted.State != LocalLockState.Held || converted.Undelivered)
        {
            return LockCallResult.Busy;
        }

        bool writes = HolderValues.Writes(ValueBlockRules.OnGrant(converted.Mode, mode), flags);
        if (!LockFlagRules.FitConversion(converted.Mode, mode, flags)
            || !IsCarried(flags)
            || !FitsRange(converted, flags)
            || (writes && value.Length != view.Options.ValueBlockSize))
        {
            return LockCallResult.InvalidArgument;
        }

        // Masters order a lock's operations by their numbers, and cannot decode 0.
        if (converted.Operation == uint.MaxValue)
        {
            throw new ArgumentException($"a lock can be converted {uint.MaxValue - 1} times; release it and take a new one");
        }

        converted.State = LocalLockState.Asking;
        converted.Operation++;
        converted.Requested = mode;
        converted.Flags = flags;
        converted.SentTo = MemberId.None;
        HolderValues.SetWriting(converted, writes ? value : default);
        if (sender.MaySend(converted))
        {
            sender.Ask(converted);
        }

        waits.BeginIfAsking(converted, terms);
        return LockCallResult.Accepted;
    }

    public LockCallResult Unlock(LockId id, LockFlags flags, ValueContents value)
    {
        if (Find(id) is not { } released)
        {
            return LockCallResult.NotFound;
        }

        bool isIdle = released.State == LocalLockState.Held && !released.Undelivered;
        if (!isIdle && (flags & LockFlags.ForceUnlock) == 0)
        {
            return LockCallResult.Busy;
        }

        if (released.SubLocks > 0)
        {
            return LockCallResult.HasSubLocks;
        }

        // Its master may have granted a conversion under way to what writes.
        bool writes = HolderValues.Writes(isIdle ? ValueBlockRules.OnUnlock(released.Mode) : ValueTransfer.Written, flags);
        if (!LockFlagRules.FitUnlock(flags)
            || !FitsRange(released, flags)
            || (writes && value.Length != view.Options.ValueBlockSize))
        {
            return LockCallResult.InvalidArgument;
        }

        if (!isIdle && released.Operation == 1)
        {
            GiveUpRequest(released, isReported: false);
            return LockCallResult.Accepted;
        }

        released.Undelivered = false;
        HolderValues.SetWriting(released, writes ? value : default);
        Release(released, released.Route.Master, flags & ~LockFlags.ForceUnlock);
        return LockCallResult.Accepted;
    }

    public LockCallResult Cancel(LockId id)
    {
        if (Find(id) is not { } canceled)
        {
            return LockCallResult.NotFound;
        }

        if (canceled.State == LocalLockState.Held && !canceled.Undelivered)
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
            waits.End(canceled);
            answers.Report(canceled, LockStatus.Canceled);
        }
        else
        {
            canceled.CancelWanted = true;
            sender.SendCancel(canceled);
        }

        return LockCallResult.Accepted;
    }

    public ValueContents ValueOf(LockId id, out bool isValid)
    {
        HolderValue? known = id.Owner == view.Self && locks.TryGetValue(id.Number, out LocalLock? local) ? local.Value : null;
        isValid = known is { IsValid: true, Contents.IsNone: false };
        return known?.Contents ?? default;
    }

    public RangeTerms? RangeOf(LockId id) => Find(id)?.Range;

    /// <summary>
    /// True when a master may have a range lock of this member's. A member without ranges must not take part then: it could
    /// become their master. A request that was never sent does not count, since it can still be refused.
    /// </summary>
    public bool UsesRanges()
    {
        for (LocalLock? local = locks.First; local is not null; local = local.Next)
        {
            if (local is LocalRangeLock && (local.IsHeld || local.SentOperation != 0))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Keeps the lock's tree with its master until the lock is given up. False while the tree moves.</summary>
    public bool TryKeepTree(LockId id)
    {
        if (!locks.TryGetValue(id.Number, out LocalLock? local) || local.Route.IsPaused)
        {
            return false;
        }

        if (!local.KeepsTree)
        {
            local.KeepsTree = true;
            local.Route.Keepers++;
        }

        return true;
    }

    private static bool FitsRange(LocalLock local, LockFlags flags) =>
        (flags & RangeTerms.InvalidFlags) == 0 || local.Range is null;

    // Whatever the master does with the request from now on, the user does not get the lock: so it is over for the user at once,
    // and the master is told to forget it, granted or not.
    private void GiveUpRequest(LocalLock canceled, bool isReported)
    {
        MemberId whoMayKnow = canceled.Undelivered ? canceled.Route.Master : canceled.SentTo;
        canceled.Undelivered = false;
        canceled.IsHeld = false;
        waits.End(canceled);
        if (isReported)
        {
            answers.Report(canceled, LockStatus.Canceled);
        }

        if (whoMayKnow == MemberId.None)
        {
            routes.Unlink(canceled);
        }
        else
        {
            Release(canceled, whoMayKnow, LockFlags.None);
        }
    }

    private void Release(LocalLock released, MemberId master, LockFlags flags)
    {
        released.Detach();
        waits.End(released);
        released.Flags = flags;
        released.State = LocalLockState.Releasing;
        released.SentTo = master;
        if (!sender.TrySendRelease(released))
        {
            locks.KeptReleases.Add(released.Number);
        }
    }

    private LocalLock? Find(LockId id) =>
        id.Owner == view.Self && locks.TryGetValue(id.Number, out LocalLock? found) && found.State != LocalLockState.Releasing
            ? found
            : null;

    // Null for a lock without a parent.
    private LocalLock? FindParent(LockId parent, ResourceName resource)
    {
        if (parent == default)
        {
            return null;
        }

        // Its user must have been told of its first grant.
        if (Find(parent) is not { IsHeld: true } found || found is { Undelivered: true, Operation: 1 })
        {
            throw new ArgumentException(
                $"a lock on {resource} was requested below lock {parent}, which this member does not hold");
        }

        int depth = (found.Branch?.Depth ?? 1) + 1;
        return depth <= maxDepth ? found : throw new ArgumentException(
            $"a lock on {resource} would be at depth {depth} of its resource tree, but the limit is {maxDepth}");
    }
}
