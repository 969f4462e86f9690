namespace Cluster.Locks;

/// <content>
/// Orphans: persistent locks whose owner is gone. They exclude others as before, until somebody adopts them or they are purged.
/// Nobody tells a new master of them: they go with theirs, unless it hands them over (<see cref="TryCopyTree"/>).
/// A lock space keeps its orphans with their member instead (<see cref="Hosting.OrphanTable"/>), by the same rules.
/// </content>
public sealed partial class LockTable
{
    private readonly OrphanRules _orphanRules;

    /// <summary>
    /// Whoever used this lock and those below it is gone, though the member lives on (a client of a server). Persistent locks
    /// become orphans, others are given up.
    /// </summary>
    /// <returns>NotFound when there is no such lock, or when it is an orphan already.</returns>
    public LockCallResult Abandon(LockId id)
    {
        if (FindOwned(id) is not { } abandoned)
        {
            return LockCallResult.NotFound;
        }

        _gathered.Add(abandoned);
        GatherSubLocks(abandoned);
        BereaveGathered();
        GrantFreed();
        return LockCallResult.Accepted;
    }

    /// <summary>All orphans, each with its former owner. Takes a walk over all locks.</summary>
    public void CopyOrphans(List<LockRecord> into)
    {
        Gather(static held => held.Is(LockAttributes.Orphan));
        foreach (TableLock orphan in _gathered)
        {
            into.Add(ToRecord(orphan));
        }

        _gathered.Clear();
    }

    /// <summary>
    /// Gives up orphans with all their sub-locks, and grants what they held: one, those of an owner, or those of a node (that is,
    /// of the owners that ran on it).
    /// </summary>
    /// <returns>How many locks were removed.</returns>
    public int PurgeOrphans(Func<LockId, bool> isUnwanted)
    {
        int before = LockCount;
        int found = Gather(held => held.Is(LockAttributes.Orphan) && isUnwanted(held.Id));
        for (int each = 0; each < found; each++)
        {
            if (_gathered[each].Resource is not null) // else it went with its parent
            {
                RemoveWithSubLocks(_gathered[each]);
            }
        }

        _gathered.Clear();
        GrantFreed();
        return before - LockCount;
    }

    // Their owners are gone. What those may have written is in doubt, for sub-locks that go with their parents too.
    private void BereaveGathered()
    {
        int found = _gathered.Count;
        for (int each = 0; each < found; each++)
        {
            if (Mutants.IsOn(_options.Mutations, LockTableMutations.ValidAfterDeath))
            {
                break;
            }

            TableLock left = _gathered[each];
            left.Resource!.ValueNotValid |= left.IsHeld
                && left.Is(LockAttributes.UsesValue)
                && ValueBlockRules.OnUnlock(left.Granted) == ValueTransfer.Written;
        }

        for (int each = 0; each < found; each++)
        {
            if (_gathered[each].Resource is not null) // else it went with its parent
            {
                Bereave(_gathered[each]);
            }
        }

        _gathered.Clear();
    }

    // What an orphan only waited for is nobody's wish any more.
    private void Bereave(TableLock left)
    {
        if (!_orphanRules.OutlivesUser(left.IsHeld, left.Is(LockAttributes.Persistent)))
        {
            RemoveWithSubLocks(left);
            return;
        }

        left.Set(LockAttributes.Orphan, true);
        if (left.State == TableLockState.Converting)
        {
            _deadlines.Remove(left);
            FallBack(left);
            _freed.Add(left.Resource!);
        }
    }

    private void AdoptOrphan(ResourceName name, LockId id, LockMode mode, LockFlags flags, uint operation, TableLock? parent)
    {
        TableResource? resource = parent is null ? FindRoot(name) : _subResources.Find(parent.Resource!, name);
        for (TableLock? holder = resource?.Granted.Head; holder is not null; holder = holder.Next)
        {
            if (holder.Is(LockAttributes.Orphan))
            {
                _gathered.Add(holder);
            }
        }

        TableLock? found = _orphanRules.Choose(_gathered, static orphan => orphan.Granted, mode, out LockStatus status);
        _gathered.Clear();
        if (found is null)
        {
            Completions.Add(new LockCompletion(id, operation, status, LockMode.NL, FencingToken.None));
            return;
        }

        _locks.Remove(found);
        found.Id = id;
        _locks.Add(found);
        if (found.Parent != parent)
        {
            Detach(found);
            Attach(found, parent!);
        }

        found.Operation = operation;
        found.Flags = flags;
        found.Requested = found.Granted;
        found.Set(LockAttributes.Demoted, false);
        Grant(found, found.Granted);
    }

    // An orphan belongs to nobody who could use it.
    private TableLock? FindOwned(LockId id) =>
        FindLock(id) is { } found && !found.Is(LockAttributes.Orphan) ? found : null;
}
