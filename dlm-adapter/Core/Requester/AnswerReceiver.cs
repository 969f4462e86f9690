using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What masters tell this member about its users' locks, and what the users learn of it.</summary>
internal sealed class AnswerReceiver(LockSpaceView view, LocalLocks locks, RouteCache routes, PendingWaits waits)
{
    // Grants that the users have not been told of for want of a lease.
    private readonly Queue<ulong> _undelivered = new();

    // Requests that went to somebody who is no master: asked again after a moment, for the directory may not know yet either.
    private readonly List<ulong> _refused = [];

    /// <summary>Whether a refused request waits for the tick that repeats it.</summary>
    public bool HasRefused => _refused.Count > 0;

    /// <summary>Refused requests are sent again with all others when the recovery is over.</summary>
    public void BeginGeneration() => _refused.Clear();

    /// <summary>
    /// An operation has ended. False if the master may still have a request that no user wants, so the caller unlocks it: after a
    /// grant that the user gave up before it came, and after the failure of a request of which a further copy may be under way.
    /// </summary>
    public bool TryComplete(
        MemberId from,
        Generation generation,
        in LockCompletion completion,
        ValueContents value,
        IReadOnlyList<WaitEdge>? deadlock,
        RangeTerms? range = null,
        IReadOnlyList<LockId>? obstacles = null)
    {
        if (!locks.TryGetValue(completion.Id.Number, out LocalLock? local))
        {
            return completion.Status != LockStatus.Granted;
        }

        // A master without ExactRoutes may refuse one copy of a request and grant the next, so a first grant counts from any
        // member.
        // A grant from a table that a recovery drops arrives before this member makes its claims: see PhaseBarrier.
        bool isFirstGrant = !local.IsHeld && completion.Status == LockStatus.Granted;
        if (local.State == LocalLockState.Releasing)
        {
            return !isFirstGrant || local.SentTo == from;
        }

        // An answer to an older operation, or from a member that is no longer asked.
        if (local.State != LocalLockState.Asking
            || local.Operation != completion.Operation
            || (local.SentTo != from && !isFirstGrant))
        {
            return true;
        }

        if (deadlock is not null)
        {
            view.Effects.Deadlocks.Add(new BrokenDeadlock(completion.Id, completion.Operation, deadlock));
        }

        if (obstacles is not null)
        {
            view.Effects.Tries.Obstacles[completion.Id] = obstacles;
        }

        waits.End(local);
        local.State = LocalLockState.Held;
        local.CancelWanted = false;
        local.MustRepeat = false;
        local.Demoted = completion.Demoted;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.HideDemotions))
        {
            local.Demoted = false;
        }

        if (completion.Status != LockStatus.Granted)
        {
            if (local.IsHeld)
            {
                local.Mode = completion.Mode;
                Report(local, completion.Status);
            }
            else
            {
                Report(local, completion.Status);
                routes.Unlink(local);
            }

            return local.IsHeld || local.Repeats == 0;
        }

        if (range is not null && local is LocalRangeLock ranged)
        {
            ranged.Terms = range;
        }

        HolderValues.Learn(local, completion, value, view.Options.ValueBlockSize);
        local.IsHeld = true;
        local.Mode = completion.Mode;
        local.Token = completion.Token;
        local.HeldNotices = default;
        Prove(local.Route, from, generation);

        if (view.HoldsLease(view.Now))
        {
            Report(local, LockStatus.Granted);
        }
        else
        {
            local.Undelivered = true;
            _undelivered.Enqueue(local.Number);
        }

        return true;
    }

    /// <summary>Ends a new request that no master was sent, because a member would not understand it.</summary>
    public void Refuse(LocalLock refused)
    {
        waits.End(refused);
        refused.State = LocalLockState.Held;
        Report(refused, LockStatus.Unsupported);
        routes.Unlink(refused);
    }

    public void OnBlocking(ulong number, LockMode blocked)
    {
        if (!locks.TryGetValue(number, out LocalLock? local)
            || local.State == LocalLockState.Releasing
            || !local.IsHeld
            || LockCompatibility.AreCompatible(local.Mode, blocked))
        {
            return; // overtaken by a release or a conversion
        }

        if (local.Undelivered)
        {
            local.HeldNotices.Add(blocked);
        }
        else
        {
            view.Effects.BlockingNotices.Add(new BlockingNotice(new LockId(view.Self, number), blocked));
        }
    }

    /// <summary>True if the request can go to another member at once. Otherwise a tick repeats it, if it was refused.</summary>
    public bool OnNotMaster(MemberId from, LockMessageBody.NotMaster refusal)
    {
        if (!locks.TryGetValue(refusal.Number, out LocalLock? local)
            || local.State != LocalLockState.Asking
            || local.IsHeld
            || local.Operation != refusal.Operation
            || local.SentTo != from
            || !IsOfLastCopy(from, refusal, local))
        {
            return false;
        }

        local.SentTo = MemberId.None;
        local.MustRepeat = false;
        if (local.Route.Master == from)
        {
            local.Route.Master = MemberId.None;
        }

        _refused.Add(local.Number);
        view.Arm(view.Now + view.Options.AcknowledgeAfter);
        MemberId known = view.Policy == MasteringPolicy.LowestSlot ? view.Server : local.Route.Master;
        return view.IsServing && known != MemberId.None && known != from;
    }

    /// <summary>No table has the held lock. It stays here in NL, until its user releases it.</summary>
    public void Lose(LocalLock lost)
    {
        waits.End(lost);
        (lost.State, lost.Token, lost.CancelWanted) = (LocalLockState.Held, FencingToken.None, false);
        view.Effects.Missing.Add(new LockId(view.Self, lost.Number));
        Revoke(lost);
    }

    /// <summary>Reports a held lock as lost. It stays in NL until its user releases it.</summary>
    public void Revoke(LocalLock lost)
    {
        lost.Mode = LockMode.NL;
        lost.Value?.Contents = default;
        Report(lost, LockStatus.Lost);
    }

    /// <summary>The locks, by number, whose requests are to be asked again now.</summary>
    public ulong[] TakeRefused()
    {
        if (!view.IsServing || _refused.Count == 0)
        {
            return [];
        }

        ulong[] again = [.. _refused];
        _refused.Clear();
        return again;
    }

    /// <summary>The lease is held: reports the grants that came without one.</summary>
    public void DeliverHeldBack()
    {
        while (_undelivered.TryDequeue(out ulong number))
        {
            if (!locks.TryGetValue(number, out LocalLock? local) || !local.Undelivered)
            {
                continue; // canceled meanwhile
            }

            local.Undelivered = false;
            Report(local, LockStatus.Granted);
            while (local.HeldNotices.TryTake(local.Mode, out LockMode blocked))
            {
                OnBlocking(number, blocked);
            }
        }
    }

    /// <summary>Notifies the user that the lock's operation has ended.</summary>
    public void Report(LocalLock local, LockStatus status)
    {
        if (view.HasDeclared && status != LockStatus.Lost)
        {
            return; // Even a cancelled conversion could give the user more than was declared.
        }

        LockMode mode = local.IsHeld ? local.Mode : LockMode.NL;
        FencingToken token = local.IsHeld ? local.Token : FencingToken.None;
        bool usesValue = status == LockStatus.Granted && (local.Flags & LockFlags.ValBlk) != 0;
        view.Effects.Completions.Add(
            new LockCompletion(new LockId(view.Self, local.Number), local.Operation, status, mode, token, local.Demoted)
            {
                AltMode = status == LockStatus.Granted && mode != local.Requested,
                ValueNotValid = usesValue && local.Value is not { IsValid: true },
                ValueSequence = usesValue ? local.Value!.Sequence : 0,
                IsRange = local is LocalRangeLock,
            });
    }

    public void LoseAllLocks()
    {
        for (int place = 0; place < locks.PackedCount; place++)
        {
            LockEntry packed = locks.PackedAt(place);
            var id = new LockId(view.Self, packed.IdNumber);
            view.Effects.Completions.Add(
                new LockCompletion(id, packed.Operation, LockStatus.Lost, LockMode.NL, FencingToken.None));
        }

        for (LocalLock? local = locks.First; local is not null; local = local.Next)
        {
            if (local.State != LocalLockState.Releasing)
            {
                local.IsHeld = false;
                Report(local, LockStatus.Lost);
            }
        }

        locks.Clear();
        waits.Clear();
        routes.Clear();
        _undelivered.Clear();
    }

    private bool IsOfLastCopy(MemberId from, LockMessageBody.NotMaster refusal, LocalLock local)
    {
        if (Mutants.IsOn(view.Options.MoveMutations, MoveMutations.TrustEarlierRefusal))
        {
            return true;
        }

        return refusal.Repeats == local.Repeats || !view.Abilities.Has(from, Abilities.ExactRoutes);
    }

    // Whoever grants is the master, even if it denied that a moment before: it may have become it in between.
    // An early grant may lower the generation that a lookup has set: its master has not completed that one.
    private static void Prove(Route route, MemberId master, Generation generation)
    {
        route.Master = master;
        route.Since = generation;
        route.IsValid = true; // Else a recovery that found the route without a master would claim this lock a second time.
    }
}
