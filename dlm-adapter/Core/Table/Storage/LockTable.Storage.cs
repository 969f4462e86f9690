using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks;

/// <content>Where locks and resources are kept. What is used and given up all the time is pooled.</content>
public sealed partial class LockTable
{
    // More than this many free objects are left to the garbage collector.
    private const int MaxFree = 65_536;

    // A root keeps its place among the unused ones through a use that ends this soon. Otherwise every name that is locked once
    // would be queued twice, and all those of ten seconds in one call.
    private static readonly TimeSpan BriefUse = TimeSpan.FromMilliseconds(100);

    private readonly Stack<TableLock> _freeLocks = new();
    private readonly Stack<QueuedLocks> _freeQueues = new();
    private readonly Stack<TableResource> _freeSubResources = new();

    // Unused roots, about in the order in which they became so: one that was used since stands here with its old time until it
    // comes to the front.
    private readonly BlockQueue<IdleRoot> _idle = new();

    /// <summary>Adds a resource that has no locks yet; one that is here stays as it is.</summary>
    public void AddResource(ResourceName name)
    {
        if (!Contains(name))
        {
            BecomeIdle(_roots.Add(new TableRoot { Name = name }));
        }
    }

    /// <summary>True when the resource is here. Only roots are looked for.</summary>
    public bool Contains(ResourceName resource) => _roots.Find(resource) >= 0;

    /// <summary>The names of all roots, in a fixed order. Do not change the table meanwhile.</summary>
    public IEnumerable<ResourceName> ResourceNames()
    {
        for (int place = 0; place < _roots.Count; place++)
        {
            yield return _roots[place].Name;
        }
    }

    /// <summary>
    /// A resource that has been without locks for long, and since when: the longest of all, but for some that were used
    /// meanwhile.
    /// </summary>
    public bool TryGetLongestIdle(out ResourceName name, out MonotonicTime since)
    {
        while (!TryGetFirstIdle(out name, out since))
        {
            if (_idle.IsEmpty)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>No resource has been unused since before this; null if none is unused.</summary>
    internal MonotonicTime? EarliestIdle => _idle.TryPeek(out IdleRoot first) ? first.Since : null;

    /// <summary>One step of <see cref="TryGetLongestIdle"/>. An entry that is out of date leaves the front of the list.</summary>
    internal bool TryGetFirstIdle(out ResourceName name, out MonotonicTime since)
    {
        (name, since) = (default, default);
        if (!_idle.TryPeek(out IdleRoot first))
        {
            return false;
        }

        int place = _roots.Find(first.Name);
        if (place >= 0 && _roots[place].IsIdle && _roots[place].IdleSince - first.Since < BriefUse)
        {
            (name, since) = (first.Name, _roots[place].IdleSince);
            return true;
        }

        _idle.RemoveFirst();
        if (place >= 0)
        {
            ref TableRoot root = ref _roots[place];
            root.IsListedIdle = false;
            if (root.IsIdle)
            {
                ListIdle(ref root);
            }
        }

        return false;
    }

    /// <summary>Removes a resource without locks; false when it is not here or in use.</summary>
    public bool RemoveIdle(ResourceName name)
    {
        int place = _roots.Find(name);
        if (place < 0 || !_roots[place].IsIdle)
        {
            return false;
        }

        _roots.Remove(place);
        return true;
    }

    /// <summary>Finds a lock.</summary>
    public bool TryGetLock(LockId id, out TableLockView view)
    {
        if (PlaceOf(id) is >= 0 and int place)
        {
            ref TableRoot root = ref _roots[place];
            view = new TableLockView(
                root.Name, TableLockState.Granted, root.Granted, root.Granted, root.Operation, root.Token, default, LockAttributes.None);
            return true;
        }

        if (_locks.Find(id) is not { } found)
        {
            view = default;
            return false;
        }

        LockMode held = found.IsHeld ? found.Granted : LockMode.NL;
        view = new TableLockView(
            found.Resource!.Name,
            found.State,
            held,
            found.State == TableLockState.Granted ? held : found.Requested,
            found.Operation,
            found.Token,
            found.Parent?.Id ?? default,
            found.Attributes)
        {
            Range = found.Entry?.Terms,
        };
        return true;
    }

    /// <summary>True when the lock is granted and is the only one on its resource, in all queues and below it.</summary>
    public bool IsAlone(LockId id) =>
        PlaceOf(id) >= 0
        || (_locks.Find(id) is { State: TableLockState.Granted, Next: null, Resource: { Queued: null, HasSubResources: false } resource } found
            && resource.Granted.Head == found);

    // The caller puts a lock on it.
    private TableResource GetOrAdd(TableResource? parent, ResourceName name, Generation adoptedIn)
    {
        if (parent is null)
        {
            int place = _roots.Find(name);
            return Unpack(place >= 0 ? place : _roots.Add(new TableRoot { Name = name, AdoptedIn = (uint)adoptedIn.Value }));
        }

        if (_subResources.Find(parent, name) is { } known)
        {
            return known;
        }

        TableResource added = _freeSubResources.TryPop(out TableResource? free) ? free : new TableResource { Tree = new TableTree() };
        added.Name = name;
        added.AdoptedIn = parent.AdoptedIn;
        added.NeedsPass = false;
        added.OrderLost = false;
        added.Tree!.PutBelow(parent, added);
        _subResources.Add(added);
        return added;
    }

    // The last lock is gone.
    private void BecomeIdle(TableResource resource)
    {
        if (resource.Parent is null)
        {
            BecomeIdle(_roots.Find(resource.Name));
            FreeRoot(resource);
            return;
        }

        ForgetValue(resource);
        _subResources.Remove(resource);
        resource.Tree!.TakeOut(resource);
        if (_freeSubResources.Count < MaxFree)
        {
            _freeSubResources.Push(resource);
        }
    }

    private TableLock Rent(LockId id, TableResource resource, TableLock? parent, uint operation, RangeTerms? range = null)
    {
        TableLock rented = _freeLocks.TryPop(out TableLock? free) ? free : new TableLock();
        rented.Id = id;
        rented.Resource = resource;
        rented.Operation = operation;
        if (range is not null || resource.HasRanges)
        {
            EnterRanges(rented, range);
        }

        if (parent is not null)
        {
            Attach(rented, parent);
        }

        _locks.Add(rented);
        return rented;
    }

    private void Remove(TableLock removed)
    {
        Dequeue(removed);
        if (removed.IsHeld)
        {
            removed.Resource!.Release(removed);
        }

        Return(removed);
    }

    // The lock stands in no queue any more.
    private void Return(TableLock returned)
    {
        TableResource resource = returned.Resource!;
        _locks.Remove(returned);
        _deadlines.Remove(returned);
        Detach(returned);
        if (resource.HasRanges)
        {
            LeaveRanges(returned.Entry!, resource);
        }

        Free(returned);
        if (resource.IsIdle)
        {
            BecomeIdle(resource);
        }
    }

    private void Free(TableLock given)
    {
        given.Reset();
        if (_freeLocks.Count < MaxFree)
        {
            _freeLocks.Push(given);
        }
    }

    // All locks that are wanted, in a fixed order, without packed ones. The caller clears the list.
    private int Gather(Func<TableLock, bool> isWanted)
    {
        for (int place = 0; place < _roots.Count; place++)
        {
            if (_roots[place].Unpacked is { } root)
            {
                Gather(root, isWanted);
            }
        }

        for (TableResource? resource = _subResources.First; resource is not null; resource = resource.Next)
        {
            Gather(resource, isWanted);
        }

        return _gathered.Count;
    }

    private void Gather(TableResource resource, Func<TableLock, bool> isWanted)
    {
        Gather(resource.Granted.Head, isWanted);
        Gather(resource.Queued?.Converting.Head, isWanted);
        Gather(resource.Queued?.Waiting.Head, isWanted);
    }

    private void Gather(TableLock? head, Func<TableLock, bool> isWanted)
    {
        for (TableLock? found = head; found is not null; found = found.Next)
        {
            if (isWanted(found))
            {
                _gathered.Add(found);
            }
        }
    }
}
