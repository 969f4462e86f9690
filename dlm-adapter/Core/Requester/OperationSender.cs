using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>Users' operations on their way to the master: at once when it is this member, else as messages.</content>
public sealed partial class LockSpaceCore
{
    private bool _lettingGo;

    // Sends the operation under way to the master, or finds out first who that is.
    private void Ask(LocalLock asking)
    {
        Route route = asking.Route;
        if (route.IsPaused)
        {
            route.Waiting.Add(asking.Number);
            return;
        }

        MemberId master = _options.Policy == MasteringPolicy.LowestSlot ? Server : route.Master;
        if (master == MemberId.None)
        {
            route.Waiting.Add(asking.Number);
            LookUp(route);
            return;
        }

        route.Master = master;
        if (IsHeldBack(asking, master))
        {
            return;
        }

        asking.SentTo = master;
        asking.SentOperation = asking.Operation;
        if (master == Self && MayServe)
        {
            CountOwnUse(route.Name);
            if (asking.IsHeld)
            {
                ValueContents written = asking.Value?.Writing ?? default;
                _table.Convert(new LockId(Self, asking.Number), asking.Requested, asking.Flags, asking.Operation, written.Span);
                DrainTable();
            }
            else
            {
                ServeRequest(Self, RequestOf(asking));
            }

            return;
        }

        LockMessageBody body = asking.IsHeld
            ? new LockMessageBody.Convert(asking.Number, asking.Operation, asking.Requested, asking.Flags)
            {
                Value = asking.Value?.Writing ?? default,
            }
            : RequestOf(asking);
        if (master == Self)
        {
            _deferred.Enqueue(new DeferredOperation(Self, Generation, body));
        }
        else
        {
            Send(master, body);
        }
    }

    // A member that is slower than its askers slows them down.
    private bool IsHeldBack(LocalLock asking, MemberId master)
    {
        if (_lettingGo || !_links.TryGetValue(master, out PeerLink? link)
            || (link.HeldBack.Count == 0 && link.Outbox.Count < _options.MaxUnacknowledged))
        {
            return false;
        }

        link.HeldBack.Enqueue(asking.Number);
        return true;
    }

    private void LetGo(PeerLink link)
    {
        _lettingGo = true;
        while (IsServing && link.Outbox.Count < _options.MaxUnacknowledged && link.HeldBack.TryDequeue(out ulong number))
        {
            if (_locks.TryGetValue(number, out LocalLock? local) && local.State == LocalLockState.Asking && local.SentTo == MemberId.None)
            {
                Ask(local);
            }
        }

        _lettingGo = false;
    }

    private static LockMessageBody.Request RequestOf(LocalLock asking) =>
        new(asking.Resource, asking.Number, asking.Operation, asking.Requested, asking.Flags)
        {
            Parent = asking.Branch?.ParentNumber ?? 0,
        };

    // After a recovery: everything that was given up meanwhile, sub-locks before their parents; then what was asked, in the order in
    // which the locks were first asked for.
    private void SendWhatWasKept()
    {
        for (LocalLock? local = _locks.Last; local is not null;)
        {
            LocalLock? previous = local.Previous;
            if (local.State == LocalLockState.Releasing)
            {
                SendRelease(local);
            }

            local = previous;
        }

        var kept = new List<ulong>();
        for (LocalLock? local = _locks.First; local is not null; local = local.Next)
        {
            if (local.State != LocalLockState.Held)
            {
                kept.Add(local.Number);
            }
        }

        foreach (ulong number in kept)
        {
            if (!_locks.TryGetValue(number, out LocalLock? local))
            {
                continue; // ended by one before it
            }

            if (local.State == LocalLockState.Asking && local.SentTo == MemberId.None)
            {
                Ask(local);
            }
            else if (local.State == LocalLockState.Asking && local.CancelWanted)
            {
                SendCancel(local);
            }
        }
    }

    private void SendRelease(LocalLock released)
    {
        MemberId master = released.SentTo;
        var body = new LockMessageBody.Unlock(released.Number)
        {
            Flags = released.Flags,
            Value = released.Value?.Writing ?? default,
        };
        Unlink(released);
        if (master == Self)
        {
            ServeOrDefer(Self, Generation, body);
        }
        else
        {
            Send(master, body);
        }
    }

    private void SendCancel(LocalLock canceled)
    {
        if (!IsServing)
        {
            return; // told when the recovery is over
        }

        if (canceled.Route.IsPaused)
        {
            canceled.Route.Waiting.Add(canceled.Number);
            return;
        }

        var body = new LockMessageBody.Cancel(canceled.Number, canceled.Operation);
        if (canceled.SentTo == Self)
        {
            ServeOrDefer(Self, Generation, body);
        }
        else
        {
            Send(canceled.SentTo, body);
        }
    }
}
