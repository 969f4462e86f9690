using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Deadlocks across resources and masters, by edge-chasing. An operation that has waited for its interval sends a probe along the
/// wait-for graph: the master of its resource says which held locks keep it waiting; the member that a lock belongs to says what
/// the lock's owner waits for; and so on. When a probe comes back to where it started it has followed a cycle.
/// <para>
/// Each edge was seen at another moment, so the cycle may never have been there as a whole. So it is gone through once more, and
/// only if every edge is still the same (no lock has had another operation meanwhile) is the victim's wait ended, by its
/// master. Between the two passes all edges were there at once. The second pass ends at the victim: whoever is granted,
/// canceled or asked again before is left alone.
/// </para>
/// <para>
/// Nothing is kept of a search but that it came by, and a lost or wasted one costs an interval: the next one starts anew. A
/// search belongs to one generation; members drop what comes from another.
/// </para>
/// </summary>
internal sealed class DeadlockSearch(
    LockSpaceView view,
    LockTable table,
    LocalLocks locks,
    PendingWaits waits,
    ReliableChannel channel,
    ResourceMaster master,
    TreeMover mover)
{
    // From this member to itself. A queue: following an edge must not change what is being walked.
    private readonly Queue<LockMessageBody> _ownProbes = new();
    private ulong _lastSearch;

    /// <summary>Searches that waits of this member's users began.</summary>
    public long Searches { get; private set; }

    /// <summary>Waits that this member ended as master.</summary>
    public long Deadlocks { get; private set; }

    public void BeginGeneration()
    {
        _ownProbes.Clear();
        waits.ForgetSearches();
    }

    public void Tick()
    {
        waits.StartDueSearches(this);
        FollowOwnProbes();
    }

    /// <summary>Takes another member's probe or confirmation.</summary>
    public void Receive(LockMessageBody body)
    {
        Follow(body);
        FollowOwnProbes();
    }

    public void Start(PendingWait wait)
    {
        if (!view.IsServing || !IsWaiting(wait))
        {
            return;
        }

        Searches++;
        wait.Search = ++_lastSearch;
        SendProbe(wait.Lock!.SentTo, new LockMessageBody.Probe(wait.Search, [EdgeOf(wait)], []));
    }

    private void SendProbe(MemberId to, LockMessageBody probe)
    {
        if (to == view.Self)
        {
            _ownProbes.Enqueue(probe);
        }
        else
        {
            channel.Send(to, probe);
        }
    }

    private void FollowOwnProbes()
    {
        while (_ownProbes.TryDequeue(out LockMessageBody? probe))
        {
            Follow(probe);
        }
    }

    private void Follow(LockMessageBody body)
    {
        if (!view.IsServing)
        {
            return;
        }

        switch (body)
        {
            case LockMessageBody.Probe { Blockers.Count: > 0 } probe:
                AskOwners(probe);
                break;
            case LockMessageBody.Probe probe when view.MayServe:
                AskTable(probe);
                break;
            case LockMessageBody.Confirm { Role: ConfirmingRole.Waiter } confirm:
                ConfirmWait(confirm);
                break;
            case LockMessageBody.Confirm { Role: ConfirmingRole.Predecessor } confirm:
                ConfirmPredecessor(confirm);
                break;
            case LockMessageBody.Confirm confirm when view.MayServe:
                ConfirmEdge(confirm);
                break;
        }
    }

    // As master: which locks does the last one wait for? One message for each member that has some.
    private void AskTable(LockMessageBody.Probe probe)
    {
        WaitEdge last = probe.Edges[^1];
        foreach (IGrouping<MemberId, LockBlocker> ofOne in table.BlockersOf(last.Waiter, last.Operation).GroupBy(b => b.Id.Owner))
        {
            foreach (LockBlocker[] batch in ofOne.Chunk(view.Options.BatchSize))
            {
                SendProbe(ofOne.Key, probe with { Blockers = batch });
            }
        }
    }

    // As the member that the locks in the way belong to: what do their owners wait for?
    private void AskOwners(LockMessageBody.Probe probe)
    {
        foreach (LockBlocker blocker in probe.Blockers)
        {
            if (!TryGetBlocker(blocker, out LocalLock? local))
            {
                continue;
            }

            for (PendingWait? wait = waits.FirstOfOwner(local!); wait is not null; wait = wait.NextOfOwner)
            {
                FollowWait(probe, blocker, wait);
            }
        }
    }

    private void FollowWait(LockMessageBody.Probe probe, LockBlocker blocker, PendingWait wait)
    {
        WaitEdge first = probe.Edges[0];
        bool isInitiator = IdOf(wait) == first.Waiter;
        if (!IsWaiting(wait)
            || (isInitiator && (probe.Search <= wait.Settled || wait.Lock!.Operation != first.Operation))
            || (!isInitiator && (probe.Edges.Count == WaitEdge.MostInSearch || !wait.IsNew(first.Waiter, probe.Search))))
        {
            return;
        }

        WaitEdge[] edges = [.. probe.Edges];
        edges[^1] = edges[^1] with { Blocker = blocker };
        if (isInitiator)
        {
            wait.Settled = wait.Search; // one deadlock a search: breaking it may break the others too
            Found(edges);
        }
        else
        {
            SendProbe(wait.Lock!.SentTo, new LockMessageBody.Probe(probe.Search, [.. edges, EdgeOf(wait)], []));
        }
    }

    private void Found(WaitEdge[] cycle)
    {
        int victim = 0;
        for (int i = 1; i < cycle.Length; i++)
        {
            bool isPreferred = cycle[i].IsRatherVictimThan(cycle[victim]);
            if (Mutants.IsOn(view.Mutations, LockSpaceMutations.WrongVictim))
            {
                isPreferred = !isPreferred;
            }

            if (isPreferred)
            {
                victim = i;
            }
        }

        WaitEdge[] ordered = [.. cycle.Skip(victim + 1), .. cycle.Take(victim + 1)];
        int start = 0;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.BreakUnconfirmed))
        {
            start = ordered.Length - 1;
        }

        SendProbe(ordered[start].Waiter.Owner, new LockMessageBody.Confirm(ordered, start, ConfirmingRole.Waiter));
    }

    // As the member whose user waits: is this still what the owner of the lock before it waits for?
    private void ConfirmWait(LockMessageBody.Confirm confirm)
    {
        WaitEdge edge = confirm.Cycle[confirm.Step];
        LockBlocker before = confirm.Cycle[confirm.Step == 0 ? ^1 : confirm.Step - 1].Blocker!.Value;
        if (!TryGetWaiter(edge.Waiter, edge.Operation, out LocalLock? waiter)
            || !TryGetBlocker(before, out LocalLock? blocker)
            || (blocker != waiter && (blocker!.Owner is null || blocker.Owner != waiter!.Owner)))
        {
            return;
        }

        LockId predecessor = edge.Blocker!.Value.Behind;
        if (predecessor == default)
        {
            SendProbe(waiter!.SentTo, confirm with { Role = ConfirmingRole.Master });
        }
        else
        {
            SendProbe(predecessor.Owner, confirm with { Role = ConfirmingRole.Predecessor });
        }
    }

    // The master may not know yet that somebody in its queue has given up, and does not learn it while that one's member is dead.
    private void ConfirmPredecessor(LockMessageBody.Confirm confirm)
    {
        LockBlocker blocker = confirm.Cycle[confirm.Step].Blocker!.Value;
        if (TryGetWaiter(blocker.Behind, blocker.BehindOperation, out LocalLock? predecessor))
        {
            SendProbe(predecessor!.SentTo, confirm with { Role = ConfirmingRole.Master });
        }
    }

    // As master: does this one still wait for that lock? After the last edge its wait ends.
    private void ConfirmEdge(LockMessageBody.Confirm confirm)
    {
        WaitEdge edge = confirm.Cycle[confirm.Step];
        bool stands = table.BlockersOf(edge.Waiter, edge.Operation).Contains(edge.Blocker!.Value);
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.BreakUnconfirmed))
        {
            stands = true;
        }

        if (mover.IsMoving(edge.Waiter) || !stands)
        {
            return;
        }

        int next = confirm.Step + 1;
        if (next < confirm.Cycle.Count)
        {
            SendProbe(confirm.Cycle[next].Waiter.Owner, new LockMessageBody.Confirm(confirm.Cycle, next, ConfirmingRole.Waiter));
        }
        else if (master.TryBreakDeadlock(confirm.Cycle))
        {
            Deadlocks++;
        }
    }

    private bool TryGetWaiter(LockId id, uint operation, out LocalLock? waiter)
    {
        waiter = null;
        return id.Owner == view.Self
            && locks.TryGetValue(id.Number, out waiter)
            && waiter.Operation == operation
            && waiter.Wait is { } wait
            && IsWaiting(wait);
    }

    // The lock in the way, if it is as its master knows it. With another operation under way it may be out of the way at once.
    private bool TryGetBlocker(LockBlocker blocker, out LocalLock? local)
    {
        local = null;
        return blocker.Id.Owner == view.Self
            && locks.TryGetValue(blocker.Id.Number, out local)
            && local.State != LocalLockState.Releasing
            && local.SentOperation == blocker.Operation;
    }

    // With NoDlckWt its user has said that he breaks what comes of it; what is being canceled ends by itself.
    private static bool IsWaiting(PendingWait wait)
    {
        LocalLock local = wait.Lock!;
        return local.SentTo != MemberId.None && !local.CancelWanted && (local.Flags & LockFlags.NoDlckWt) == 0;
    }

    private LockId IdOf(PendingWait wait) => new(view.Self, wait.Lock!.Number);

    private WaitEdge EdgeOf(PendingWait wait)
    {
        LocalLock local = wait.Lock!;
        return new WaitEdge(
            local.Resource,
            IdOf(wait),
            local.Operation,
            local.Requested,
            local.Owner,
            wait.Priority,
            wait.Since - view.CompletedAt);
    }
}
