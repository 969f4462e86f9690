namespace Cluster.Locks;

/// <content>
/// A living master gives a tree away: <see cref="TryCopyTree"/>, then all records in order into the other's <see cref="Restore"/>,
/// in blocks of any size, the value block of each resource into its <see cref="RestoreValue"/>, and <see cref="DropTree"/>. The
/// other grants nothing on the tree before it has everything, and its tokens count on from this one's <see cref="TokenCounter"/>.
/// </content>
public sealed partial class LockTable
{
    /// <summary>
    /// Adds all locks of a tree: parents before sub-locks, and those of one resource together, each queue in order.
    /// </summary>
    /// <param name="root">The tree's root.</param>
    /// <param name="most">How many locks it may have.</param>
    /// <param name="into">Where to add them.</param>
    /// <returns>False when the tree has more locks: then only some of them were added.</returns>
    public bool TryCopyTree(ResourceName root, int most, List<LockRecord> into) =>
        FindRoot(root) is not { } resource || TryCopyResource(resource, into.Count + (long)most, into);

    /// <summary>Finds the root of the tree that a lock is in; false when there is no such lock.</summary>
    public bool TryGetRoot(LockId id, out ResourceName root)
    {
        if (PlaceOf(id) is >= 0 and int place)
        {
            root = _roots[place].Name;
            return true;
        }

        TableResource? resource = _locks.Find(id)?.Resource;
        while (resource?.Parent is { } parent)
        {
            resource = parent;
        }

        root = resource?.Name ?? default;
        return resource is not null;
    }

    /// <summary>True when both locks are here, and on the same resource.</summary>
    public bool AreOnOneResource(LockId one, LockId other) =>
        _locks.Find(one)?.Resource is { } resource && resource == _locks.Find(other)?.Resource;

    /// <summary>Takes over a lock exactly as another master had it, at the end of its queue.</summary>
    /// <exception cref="InvalidOperationException">The lock is here already, or its parent is not.</exception>
    public void Restore(in LockRecord record)
    {
        Invariant.Check(!Exists(record.Id), "a lock is handed over once");
        TableLock? parent = FindLock(record.Parent);
        Invariant.Check(parent is not null || record.Parent.Equals(default), "a parent is handed over before its sub-locks");
        TableResource resource = GetOrAdd(parent?.Resource, record.Resource, Generation);
        RangeTerms? range = record.Range;
        if (Mutants.IsOn(_options.RangeMutations, RangeMutations.MigrationShrinks) && range is not null)
        {
            range = range with { Range = range.Range with { Last = range.Range.First } };
        }

        TableLock restored = Rent(record.Id, resource, parent, record.Operation, range);
        restored.State = record.State;
        restored.Granted = record.Granted;
        restored.Believed = record.Granted;
        restored.Requested = record.Requested;
        restored.Flags = record.Flags;
        restored.Attributes = record.Attributes;
        restored.Told = record.Told;
        restored.Token = record.Token;
        if (restored.IsHeld)
        {
            Invariant.Check(!resource.Conflicts(record.Granted, restored), "locks that are handed over are compatible");
            resource.Hold(restored);
        }

        if (record.State == TableLockState.Granted)
        {
            resource.Granted.AddTail(restored);
            PackIfPlain(resource);
            return;
        }

        AddToQueue(restored, atHead: false);
        if (record.TimeLeft is TimeSpan left)
        {
            _deadlines.Add(restored, Now + left);
        }
    }

    /// <summary>Takes over the value block of a lock's resource, as <see cref="TryReadValue"/> gave it.</summary>
    /// <exception cref="InvalidOperationException">The lock is not here, or the block has another size.</exception>
    public void RestoreValue(LockId id, ReadOnlySpan<byte> contents, ulong sequence, bool isValid)
    {
        TableResource? resource = FindLock(id)?.Resource;
        Invariant.Check(resource is not null, "a value block is handed over after a lock on its resource");
        Invariant.Check(contents.Length == _options.ValueBlockSize, "value blocks have one size in a lock space");
        SetValue(resource, contents, sequence);
        resource.ValueNotValid = !isValid;
    }

    /// <summary>Removes a tree without granting anything: somebody else masters it.</summary>
    public void DropTree(ResourceName root)
    {
        if (_roots.Find(root) is >= 0 and int place)
        {
            DropRoot(place);
        }
    }

    private bool TryCopyResource(TableResource resource, long end, List<LockRecord> into)
    {
        bool isWhole = TryCopyQueues(resource, end, into);
        for (TableResource? below = resource.Tree?.FirstChild; isWhole && below is not null; below = below.Tree!.Next)
        {
            isWhole = TryCopyResource(below, end, into);
        }

        return isWhole;
    }

    private bool TryCopyQueues(TableResource resource, long end, List<LockRecord> into) =>
        TryCopyQueue(resource.Granted.Head, end, into)
        && TryCopyQueue(resource.Queued?.Converting.Head, end, into)
        && TryCopyQueue(resource.Queued?.Waiting.Head, end, into);

    private bool TryCopyQueue(TableLock? head, long end, List<LockRecord> into)
    {
        for (TableLock? copied = head; copied is not null; copied = copied.Next)
        {
            if (into.Count == end)
            {
                return false;
            }

            into.Add(ToRecord(copied));
        }

        return true;
    }

    private LockRecord ToRecord(TableLock copied) => new(
        copied.Resource!.Name,
        copied.Id,
        copied.Parent?.Id ?? default,
        copied.State,
        copied.Granted,
        copied.Requested,
        copied.Flags,
        copied.Attributes,
        copied.Told,
        copied.Operation,
        copied.Token,
        copied.DeadlineAt == 0 ? null : _deadlines.DeadlineOf(copied) - Now)
    {
        Range = copied.Entry?.Terms,
    };
}
