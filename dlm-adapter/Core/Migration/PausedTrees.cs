using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>The users' side of a tree that moves.</content>
public sealed partial class LockSpaceCore
{
    private void OnPause(MemberId from, LockMessageBody.Pause pause)
    {
        if (_locks.TryGetRoute(pause.Resource, out Route? route))
        {
            Pause(route);
        }

        Send(from, new LockMessageBody.Paused(pause.Resource, pause.Move));
    }

    private void Pause(Route route)
    {
        if (!route.IsPaused)
        {
            route.IsPaused = true;
            _paused.Add(route);
        }
    }

    private void OnMoved(MemberId master, ResourceName root)
    {
        if (_moves.Remove(root))
        {
            _treesGiven++;
        }

        Resume(root, master);
    }

    // What was asked before the move is in the new master's queues; what was kept back is asked now, in its order.
    private void Resume(ResourceName root, MemberId master)
    {
        if (!_locks.TryGetRoute(root, out Route? route) || !route.IsPaused)
        {
            return;
        }

        route.IsPaused = false;
        _paused.Remove(route);
        route.Master = master;
        route.Since = Generation;
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            if (wait.Lock!.Route == route && wait.Lock.SentTo != MemberId.None)
            {
                wait.Lock.SentTo = master;
            }
        }

        ulong[] kept = [.. route.Waiting];
        route.Waiting.Clear();
        foreach (ulong number in kept)
        {
            if (_locks.TryGetValue(number, out LocalLock? local))
            {
                SendKept(local, master);
            }
        }

        ListIfIdle(route);
    }

    private void SendKept(LocalLock kept, MemberId master)
    {
        if (kept.State == LocalLockState.Releasing)
        {
            kept.SentTo = master;
        }

        if (!IsServing)
        {
            return; // sent when the recovery is over
        }

        if (kept.State == LocalLockState.Releasing)
        {
            SendRelease(kept);
        }
        else if (kept.State == LocalLockState.Asking && kept.SentTo == MemberId.None)
        {
            Ask(kept);
        }
        else if (kept.State == LocalLockState.Asking && kept.CancelWanted)
        {
            SendCancel(kept);
        }
    }

    // A new generation has begun. Whoever has locks in a tree and was not told how its move ended does not know its master.
    private void EndMoves()
    {
        foreach (ResourceName root in _moves.Keys.Concat(_paused.Where(route => route.Locks > 0).Select(route => route.Name)))
        {
            _unsettled.Add(root);
        }

        foreach (Route route in _paused)
        {
            route.IsPaused = false;
        }

        _paused.Clear();
        _moves.Clear();
        _arriving.Clear();
        _activity.Clear();
        _watched.Clear();
        foreach (ResourceName root in _unsettled)
        {
            _table.DropTree(root);
        }
    }

    private void TellUnsettled()
    {
        if (Mutated(LockSpaceMutations.ForgetMoves))
        {
            return;
        }

        foreach (ResourceName[] batch in _unsettled.Chunk(_options.BatchSize))
        {
            foreach (MemberId member in _memberIds)
            {
                if (member != Self)
                {
                    Send(member, new LockMessageBody.Unsettled(batch));
                }
            }
        }
    }

    private void OnUnsettled(IReadOnlyList<ResourceName> roots)
    {
        if (State != LockSpaceState.Recovering)
        {
            return;
        }

        foreach (ResourceName root in roots)
        {
            // Once: what is here afterwards comes from its holders.
            if (_unsettled.Add(root))
            {
                _table.DropTree(root);
                _directory.Remove(root);
            }
        }
    }

    // Its new master may hear of it from somebody else only after the first holder has told it what it holds.
    private void TellNewMastersOfUnsettled()
    {
        foreach (ResourceName root in _unsettled)
        {
            if (DirectoryOf(root) is var directory && directory != Self)
            {
                Send(directory, new LockMessageBody.Unsettled([root]));
            }
        }
    }
}
