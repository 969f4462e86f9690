using Cluster.Membership;

namespace Cluster.Locks;

/// <content>What a change of members does to a master's locks.</content>
public sealed partial class LockTable
{
    /// <summary>
    /// Removes the locks of owners that are gone; persistent ones become orphans. Nothing is granted yet: that is for <see
    /// cref="GrantAfterRecovery"/>, when all members have recovered.
    /// </summary>
    /// <returns>How many locks were removed.</returns>
    public int PurgeOwners(Func<MemberId, bool> isGone)
    {
        int before = LockCount;
        for (int place = 0; place < _roots.Count; place++)
        {
            PurgeAt(place, isGone);
        }

        return before - LockCount;
    }

    /// <summary>Takes over a lock from a master that is gone, as its holder tells it.</summary>
    /// <exception cref="InvalidOperationException">
    /// The lock is here already, or excludes one that is (two masters gave it away); its parent is not here; or its value block
    /// has another size than the lock space's.
    /// </exception>
    public void Adopt(in LockClaim claim)
    {
        Invariant.Check(!Exists(claim.Id), "a lock is adopted once");
        if (claim.Range is null && TryAdoptPacked(claim))
        {
            return;
        }

        TableLock? parent = FindLock(claim.Parent);
        Invariant.Check(parent is not null || claim.Parent.Equals(default), "a parent is adopted before its sub-locks");
        TableResource resource = GetOrAdd(parent?.Resource, claim.Resource, Generation);
        Invariant.Check(resource.AdoptedIn == Generation.Value, "a resource that has a living master is not adopted");
        if (resource.IsIdle)
        {
            resource.ValueNotValid = true; // until a holder can vouch for it
        }

        RangeTerms? range = claim.Range;
        if (Mutants.IsOn(_options.RangeMutations, RangeMutations.RecoveryShrinks) && range is not null)
        {
            range = range with { Range = range.Range with { Last = range.Range.First } };
        }

        LockMode certain = CertainMode(claim);
        Invariant.Check(!IsExcluded(resource, claim.Id, certain, range), "adopted locks are compatible");
        TableLock adopted = Rent(claim.Id, resource, parent, claim.Operation, range);
        adopted.Granted = certain;
        adopted.Believed = certain == claim.Requested ? certain : claim.Granted;
        adopted.Requested = certain;
        adopted.Token = claim.Token;
        adopted.Set(LockAttributes.Persistent, claim.IsPersistent);
        adopted.Set(LockAttributes.UsesValue, !claim.Value.IsEmpty);
        resource.Hold(adopted);
        resource.NeedsPass = true;
        resource.OrderLost = true;
        TakeClaimedValue(resource, claim);
        if (claim.Requested is not LockMode wanted)
        {
            adopted.State = TableLockState.Granted;
            resource.Granted.AddTail(adopted);
            return;
        }

        adopted.State = TableLockState.Converting;
        adopted.Requested = wanted;
        adopted.Flags = claim.Flags;
        AddToQueue(adopted, atHead: false);
        if (adopted.Has(LockFlags.Timeout))
        {
            _deadlines.Add(adopted, claim.Deadline);
        }
    }

    /// <summary>
    /// The first pass after recovery: whatever purging and adopting made grantable is granted, adopted conversions in any order
    /// (rule 5); adopted conversions that are left are treated as if they came in now, one after the other.
    /// </summary>
    public void GrantAfterRecovery()
    {
        for (int place = 0; place < _roots.Count; place++)
        {
            _roots[place].AwaitsPass = false; // a packed one has nobody to be granted anything
            if (_roots[place].Unpacked is { NeedsPass: true } root)
            {
                Pass(root);
            }
        }

        for (TableResource? resource = _subResources.First; resource is not null; resource = resource.Next)
        {
            if (resource.NeedsPass)
            {
                Pass(resource);
            }
        }
    }

    /// <summary>
    /// Removes all trees that were adopted after <paramref name="lastCompleted"/>: in a pass that was broken off, and so perhaps
    /// in part.
    /// </summary>
    public void DropAdoptedAfter(Generation lastCompleted)
    {
        for (int place = _roots.Count - 1; place >= 0; place--)
        {
            if (_roots[place].AdoptedIn > lastCompleted.Value)
            {
                DropRoot(place);
            }
        }
    }

    /// <summary>Removes everything: somebody else is master now, and the holders have told it what they hold.</summary>
    public void DropAll()
    {
        if (_locks.Count == 0)
        {
            _roots.Clear();
        }

        for (int place = _roots.Count - 1; place >= 0; place--)
        {
            DropRoot(place);
        }

        _idle.Clear();
    }

    // What nobody else can have got meanwhile, whether or not the old master had granted the conversion under way.
    private static LockMode CertainMode(in LockClaim claim)
    {
        if (claim.Requested is not LockMode asked)
        {
            return claim.Granted;
        }

        if ((claim.Flags & LockFlags.ConvDeadlk) != 0)
        {
            return LockMode.NL;
        }

        LockMode certain = LockCompatibility.WhileConverting(claim.Granted, asked);
        return LockCompatibility.WhileConverting(certain, LockFlagRules.Alternate(certain, claim.Flags));
    }

    // Who has been above CR all the time had nobody write beside it, so what it knows is so. From others the newest is taken, but
    // who wrote last may be gone.
    private void TakeClaimedValue(TableResource resource, in LockClaim claim)
    {
        bool mayBeDemoted = claim.Requested is not null && (claim.Flags & LockFlags.ConvDeadlk) != 0;
        bool isCertain = claim.Granted > LockMode.CR && (claim.Requested ?? claim.Granted) > LockMode.CR && !mayBeDemoted;
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.AnyCopyIsValid))
        {
            isCertain = true;
        }

        if (claim.Value.IsEmpty || (resource.ValueIsCertain && !isCertain))
        {
            return;
        }

        Invariant.Check(claim.Value.Length == _options.ValueBlockSize, "value blocks have one size in a lock space");
        bool isBetter = isCertain && !resource.ValueIsCertain;
        if (isBetter || resource.Value is null || claim.ValueSequence > resource.Value.Sequence)
        {
            SetValue(resource, claim.Value, claim.ValueSequence);
        }

        resource.ValueIsCertain |= isCertain;
        resource.ValueNotValid = !resource.ValueIsCertain;
    }

    // All locks of the resource are known now. What a converter believes to hold is restored unless somebody holds what excludes
    // it: then the old master had granted or demoted it already. (Nobody has been told of a grant that this could contradict.)
    // That nobody holds it now does not say that nobody did: somebody may have got it from the old master and released it since.
    // So the converter is told that it can't rely on what it knew, either way.
    private static void RestoreBelieved(TableResource resource)
    {
        for (TableLock? queued = resource.Queued?.Converting.Head; queued is not null; queued = queued.Next)
        {
            LockMode believed = queued.Believed;
            if (believed == queued.Granted)
            {
                continue;
            }

            queued.Set(LockAttributes.Demoted, true);
            if (!resource.Conflicts(believed, queued))
            {
                resource.Release(queued);
                queued.Granted = believed;
                resource.Hold(queued);
            }

            queued.Believed = queued.Granted;
        }
    }

    // Adopted conversions that cannot be granted have yet to be looked at: some may not wait at all, some may wait for each
    // other, and no holder knows of them.
    private void ArriveAgain(TableResource resource)
    {
        var adopted = new List<TableLock>();
        while (resource.Queued?.Converting.Head is { } queued)
        {
            FallBack(queued);
            adopted.Add(queued);
        }

        foreach (TableLock converted in adopted)
        {
            ArriveAtConversion(converted, deadline: default);
        }
    }

    // The pass after recovery, on one resource.
    private void Pass(TableResource resource)
    {
        if (Withholds(resource))
        {
            return;
        }

        resource.NeedsPass = false;
        if (resource.HasRanges)
        {
            RangesOf(resource).MarkChanged(LockRange.Whole);
        }

        if (resource.OrderLost)
        {
            RestoreBelieved(resource);
        }

        bool anyOrder = resource.OrderLost;
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.OrderKeptByNewMaster))
        {
            anyOrder = false;
        }

        Rescan(resource, anyOrder);
        if (resource.OrderLost)
        {
            resource.OrderLost = false;
            ArriveAgain(resource);
        }

        Rescan(resource, anyOrder: false);
    }

    private void DropRoot(int place)
    {
        if (_roots[place].Unpacked is { } resource)
        {
            Gather(resource, static _ => true);
            DropGathered();
        }

        _roots.Remove(place);
    }

    private void DropGathered()
    {
        int found = _gathered.Count;
        for (int each = 0; each < found; each++)
        {
            RemoveWithSubLocks(_gathered[each]);
        }

        _gathered.Clear();
        _freed.Clear();
    }
}
