namespace Cluster.Locks;

/// <content>What the table holds, for people to look at.</content>
public sealed partial class LockTable
{
    /// <summary>The most locks that are told of one resource.</summary>
    public const int MostLocksViewed = 100;

    // An answer with them all must stay a short one.
    private const int MostLocksInOneLook = 1500;

    // A look must not hold up those who want locks: this takes about a millisecond.
    private const int MostPassed = 20_000;

    private readonly ContendedResources _contended = new();

    /// <summary>How many resources have somebody waiting for them.</summary>
    public int ContendedCount => _contended.Count;

    /// <summary>Adds the resource of this name and those below it; nothing when it is not here.</summary>
    public void LookAt(ResourceName root, int limit, List<ResourceView> into)
    {
        if (_roots.Find(root) is >= 0 and int place)
        {
            LookAtRoot(place, limit, into);
        }
    }

    /// <summary>
    /// Adds resources: contended ones in the order in which they became so; else all roots, then all below them, in an order in which nothing is missed that
    /// is there all the time.
    /// </summary>
    /// <param name="onlyContended">Those for which somebody waits; else all that have locks.</param>
    /// <param name="after">Only those after the one of this path; when that is gone, from the first on again. Null: from the first on.</param>
    /// <param name="limit">So many at most.</param>
    /// <param name="into">Where to.</param>
    /// <returns>
    /// The path of the last one looked at, null when nothing comes after it. There may be more though fewer than
    /// <paramref name="limit"/> were found: a look passes a bounded number of resources.
    /// </returns>
    public IReadOnlyList<ResourceName>? LookAt(bool onlyContended, IReadOnlyList<ResourceName>? after, int limit, List<ResourceView> into)
    {
        var look = new Look(into, limit);
        if (onlyContended)
        {
            QueuedLocks? queues = (after is null ? null : Find(after)?.Queued) is { } last ? last.Next : _contended.First;
            for (; queues is not null; queues = queues.Next)
            {
                into.Add(ViewOf(queues.Resource!));
                if (look.IsOver())
                {
                    return queues.Next is null ? null : PathOf(queues.Resource!);
                }
            }

            return null;
        }

        TableResource? below = after is { Count: > 1 } ? Find(after) : null;
        return below is null ? LookAtRoots(after is { Count: 1 } ? after[0] : default, ref look) : LookBelow(below.Next, ref look);
    }

    // From the last to the first: see PackedTable.
    private ResourceName[]? LookAtRoots(ResourceName after, ref Look look)
    {
        int last = _roots.Find(after);
        for (int place = (last >= 0 ? last : _roots.Count) - 1; place >= 0; place--)
        {
            if (!_roots[place].IsIdle)
            {
                look.Into.Add(ViewOf(place));
            }

            if (look.IsOver())
            {
                return place == 0 && _subResources.First is null ? null : [_roots[place].Name];
            }
        }

        return LookBelow(_subResources.First, ref look);
    }

    private ResourceName[]? LookBelow(TableResource? first, ref Look look)
    {
        for (TableResource? resource = first; resource is not null; resource = resource.Next)
        {
            look.Into.Add(ViewOf(resource));
            if (look.IsOver())
            {
                return resource.Next is null ? null : PathOf(resource);
            }
        }

        return null;
    }

    // Those granted, those converting, those waiting.
    private void CopyLocks(int place, List<LockRecord> into)
    {
        ref TableRoot root = ref _roots[place];
        if (root.Unpacked is { } resource)
        {
            TryCopyQueues(resource, long.MaxValue, into);
        }
        else if (!root.IsIdle)
        {
            into.Add(new LockRecord(
                root.Name,
                root.Holder,
                Parent: default,
                TableLockState.Granted,
                root.Granted,
                root.Granted,
                root.Flags,
                LockAttributes.None,
                root.Told,
                root.Operation,
                root.Token,
                TimeLeft: null));
        }
    }

    private static ResourceName[] PathOf(TableResource resource)
    {
        var path = new ResourceName[resource.Parent is null ? 1 : resource.Tree!.Depth + 1];
        TableResource? named = resource;
        for (int level = path.Length - 1; level >= 0; level--)
        {
            path[level] = named!.Name;
            named = named.Parent;
        }

        return path;
    }

    // Null when it is not here, or packed.
    private TableResource? Find(IReadOnlyList<ResourceName> path)
    {
        TableResource? found = _roots.Find(path[0]) is >= 0 and int place ? _roots[place].Unpacked : null;
        for (int level = 1; level < path.Count && found is not null; level++)
        {
            found = _subResources.Find(found, path[level]);
        }

        return found;
    }

    private void LookAtRoot(int place, int limit, List<ResourceView> into)
    {
        if (_roots[place].Unpacked is { } resource)
        {
            LookAtTree(resource, limit, into);
        }
        else if (into.Count < limit)
        {
            into.Add(ViewOf(place));
        }
    }

    private void LookAtTree(TableResource resource, int limit, List<ResourceView> into)
    {
        if (into.Count >= limit)
        {
            return;
        }

        into.Add(ViewOf(resource));
        for (TableResource? below = resource.Tree?.FirstChild; below is not null; below = below.Tree!.Next)
        {
            LookAtTree(below, limit, into);
        }
    }

    private ResourceView ViewOf(int place)
    {
        if (_roots[place].Unpacked is { } resource)
        {
            return ViewOf(resource);
        }

        List<LockRecord> locks = [];
        CopyLocks(place, locks);
        return new ResourceView([_roots[place].Name], ValueIsValid: null, locks, More: 0);
    }

    private ResourceView ViewOf(TableResource resource)
    {
        if (resource.HasRanges && RangesOf(resource) is { Count: > MostLocksViewed } index)
        {
            return ViewOfManyRanges(resource, index);
        }

        List<LockRecord> locks = [];
        TryCopyQueues(resource, MostLocksViewed, locks);
        int all = Count(resource.Granted.Head) + Count(resource.Queued?.Converting.Head) + Count(resource.Queued?.Waiting.Head);
        return new ResourceView(PathOf(resource), resource.Value is null ? null : !resource.ValueNotValid, locks, all - locks.Count);
    }

    private static int Count(TableLock? head)
    {
        int count = 0;
        for (TableLock? counted = head; counted is not null; counted = counted.Next)
        {
            count++;
        }

        return count;
    }

    /// <summary>How far one look has come.</summary>
    private struct Look(List<ResourceView> into, int limit)
    {
        public readonly List<ResourceView> Into = into;
        private readonly int _most = into.Count + limit;
        private int _seen = into.Count;
        private int _locks;
        private int _passed;

        /// <summary>One more resource was passed: is that enough?</summary>
        public bool IsOver()
        {
            for (; _seen < Into.Count; _seen++)
            {
                _locks += Into[_seen].Locks.Count;
            }

            return _seen >= _most || _locks >= MostLocksInOneLook || ++_passed == MostPassed;
        }
    }
}
