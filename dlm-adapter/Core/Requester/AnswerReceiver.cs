using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>What masters tell this member about its users' locks.</content>
public sealed partial class LockSpaceCore
{
    // Grants that the users have not been told of for want of a lease.
    private readonly Queue<ulong> _undelivered = new();

    // Requests that went to somebody who is no master: asked again after a moment, for the directory may not know yet either.
    private readonly List<ulong> _refused = [];

    private void OnCompleted(
        MemberId from,
        Generation generation,
        LockCompletion completion,
        ValueContents value,
        IReadOnlyList<WaitEdge>? deadlock)
    {
        ulong number = completion.Id.Number;
        if (!_locks.TryGetValue(number, out LocalLock? local))
        {
            if (completion.Status == LockStatus.Granted)
            {
                GiveBack(from, number);
            }

            return;
        }

        // An answer to an older operation, or from somebody who is no longer asked.
        if (local.State != LocalLockState.Asking || local.Operation != completion.Operation || local.SentTo != from)
        {
            return;
        }

        if (deadlock is not null)
        {
            Effects.Deadlocks.Add(new BrokenDeadlock(completion.Id, completion.Operation, deadlock));
        }

        EndWait(local);
        local.State = LocalLockState.Held;
        local.CancelWanted = false;
        local.Formerly = MemberId.None;
        local.Demoted = completion.Demoted && !Mutated(LockSpaceMutations.HideDemotions);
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
                Unlink(local);
            }

            return;
        }

        LearnValue(local, completion, value);
        local.IsHeld = true;
        local.Mode = completion.Mode;
        local.Token = completion.Token;
        local.HeldNotices = default;
        Prove(local.Route, from, generation);

        if (HoldsLease(_now))
        {
            Report(local, LockStatus.Granted);
        }
        else
        {
            local.Undelivered = true;
            _undelivered.Enqueue(number);
        }
    }

    // Whoever grants is the master, even if it denied that a moment before: it may have become it in between.
    private static void Prove(Route route, MemberId master, Generation generation)
    {
        route.Master = master;
        if (generation > route.Since)
        {
            route.Since = generation;
        }
    }

    // The user gave up before the grant came; the master may have taken the lock for wanted.
    private void GiveBack(MemberId master, ulong number)
    {
        var body = new LockMessageBody.Unlock(number);
        if (master != Self)
        {
            Send(master, body);
        }
        else if (_deferred.Count > 0)
        {
            // The user's own release may be among what is being caught up with, and it may have something for the value block.
            _deferred.Enqueue(new DeferredOperation(Self, Generation, body));
        }
        else
        {
            ServeOrDefer(Self, Generation, body);
        }
    }

    private void OnBlocking(ulong number, LockMode blocked)
    {
        if (!_locks.TryGetValue(number, out LocalLock? local)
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
            Effects.BlockingNotices.Add(new BlockingNotice(new LockId(Self, number), blocked));
        }
    }

    private void OnNotMaster(MemberId from, ulong number, uint operation)
    {
        if (!_locks.TryGetValue(number, out LocalLock? local)
            || local.State != LocalLockState.Asking
            || local.IsHeld
            || local.Operation != operation
            || local.SentTo != from)
        {
            return;
        }

        local.SentTo = MemberId.None;
        if (local.Route.Master == from)
        {
            local.Route.Master = MemberId.None;
        }

        _refused.Add(number);
        Arm(_now + _options.AcknowledgeAfter);
    }

    private void RetryRefused()
    {
        if (!IsServing || _refused.Count == 0)
        {
            return;
        }

        ulong[] again = [.. _refused];
        _refused.Clear();
        foreach (ulong number in again)
        {
            if (_locks.TryGetValue(number, out LocalLock? local)
                && local.State == LocalLockState.Asking
                && local.SentTo == MemberId.None
                && !local.Route.Waiting.Contains(number))
            {
                Ask(local);
            }
        }
    }

    private void DeliverHeldBack()
    {
        while (_undelivered.TryDequeue(out ulong number))
        {
            if (!_locks.TryGetValue(number, out LocalLock? local) || !local.Undelivered)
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

    private void Report(LocalLock local, LockStatus status)
    {
        LockMode mode = local.IsHeld ? local.Mode : LockMode.NL;
        FencingToken token = local.IsHeld ? local.Token : FencingToken.None;
        bool usesValue = status == LockStatus.Granted && (local.Flags & LockFlags.ValBlk) != 0;
        Effects.Completions.Add(
            new LockCompletion(new LockId(Self, local.Number), local.Operation, status, mode, token, local.Demoted)
            {
                AltMode = status == LockStatus.Granted && mode != local.Requested,
                ValueNotValid = usesValue && local.Value is not { IsValid: true },
                ValueSequence = usesValue ? local.Value!.Sequence : 0,
            });
    }

    private void LoseAllLocks()
    {
        for (int place = 0; place < _locks.PackedCount; place++)
        {
            ref PackedHold packed = ref _locks.PackedAt(place);
            Effects.Completions.Add(
                new LockCompletion(new LockId(Self, packed.Number), packed.Operation, LockStatus.Lost, LockMode.NL, FencingToken.None));
        }

        for (LocalLock? local = _locks.First; local is not null; local = local.Next)
        {
            if (local.State != LocalLockState.Releasing)
            {
                local.IsHeld = false;
                Report(local, LockStatus.Lost);
            }
        }

        _locks.Clear();
        _firstWait = null;
        _waitsOfOwners.Clear();
        _idleRoutes.Clear();
    }
}
