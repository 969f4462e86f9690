using Cluster.Membership;

namespace Cluster.Locks;

/// <content>
/// Trees: a sub-lock is on a resource below its parent's, and has the parent's owner. The root's name stands for the whole tree
/// wherever masters are chosen. As every lock on a sub-resource has a parent on the resource above, a resource without locks has
/// nothing below it.
/// </content>
public sealed partial class LockTable
{
    private readonly Stack<TableBranch> _freeBranches = new();
    private readonly List<TableLock> _gathered = [];
    private readonly List<TableResource> _freed = [];

    /// <summary>Gives up all sub-locks of a lock, and theirs, in whatever state they are; the lock itself stays.</summary>
    /// <returns>NotFound when there is no such lock.</returns>
    public LockCallResult UnlockSubLocks(LockId id)
    {
        if (FindOwned(id) is not { } parent)
        {
            return LockCallResult.NotFound;
        }

        RemoveSubLocks(parent);
        GrantFreed();
        return LockCallResult.Accepted;
    }

    private LockCallResult FindParent(LockId id, MemberId owner, LockFlags flags, out TableLock? found)
    {
        found = FindLock(id);
        bool mayOutlive = (flags & (LockFlags.Persistent | LockFlags.Orphan)) != 0;
        if (found is not { IsHeld: true }
            || found.Id.Owner.Value != owner.Value
            || found.Is(LockAttributes.Orphan)
            || (mayOutlive && !found.Is(LockAttributes.Persistent)))
        {
            return LockCallResult.InvalidParent;
        }

        int levels = (found.Resource!.Tree?.Depth ?? 0) + 1;
        return levels < _options.MaxDepth ? LockCallResult.Accepted : LockCallResult.TooDeep;
    }

    private void Attach(TableLock child, TableLock parent)
    {
        Branch(child).Parent = parent;
        Branch(parent).SubLocks++;
    }

    private void Detach(TableLock child)
    {
        if (child.Branch is { Parent: { } parent })
        {
            child.Branch.Parent = null;
            parent.Branch!.SubLocks--;
            Trim(parent);
            Trim(child);
        }
    }

    private TableBranch Branch(TableLock of) =>
        of.Branch ??= _freeBranches.TryPop(out TableBranch? free) ? free : new TableBranch();

    private void Trim(TableLock trimmed)
    {
        if (trimmed.Branch is { Parent: null, SubLocks: 0 } and not RangeEntry)
        {
            _freeBranches.Push(trimmed.Branch);
            trimmed.Branch = null;
        }
    }

    // Sub-locks first. Nothing is granted before all are gone, lest one of them be: GrantFreed or LeaveFreed ends it.
    private void RemoveWithSubLocks(TableLock removed)
    {
        RemoveSubLocks(removed);
        RemoveAndNote(removed);
    }

    private void RemoveSubLocks(TableLock parent)
    {
        int first = _gathered.Count;
        GatherSubLocks(parent);
        for (int last = _gathered.Count - 1; last >= first; last--)
        {
            RemoveAndNote(_gathered[last]);
            _gathered.RemoveAt(last);
        }
    }

    private void RemoveAndNote(TableLock removed)
    {
        TableResource resource = removed.Resource!;
        Remove(removed);
        if (resource.Queued is not null)
        {
            _freed.Add(resource);
        }
    }

    // Rule 6, for whatever was removed.
    private void GrantFreed()
    {
        foreach (TableResource freed in _freed)
        {
            Rescan(freed, anyOrder: false);
        }

        _freed.Clear();
    }

    // The same, by the pass after recovery.
    private void LeaveFreed()
    {
        foreach (TableResource freed in _freed)
        {
            freed.NeedsPass = true;
        }

        _freed.Clear();
    }

    // A lock comes before its own sub-locks.
    private void GatherSubLocks(TableLock parent)
    {
        if (!parent.HasSubLocks)
        {
            return;
        }

        for (TableResource? below = parent.Resource!.Tree?.FirstChild; below is not null; below = below.Tree!.Next)
        {
            GatherSubLocks(parent, below.Granted.Head);
            GatherSubLocks(parent, below.Queued?.Converting.Head);
            GatherSubLocks(parent, below.Queued?.Waiting.Head);
        }
    }

    private void GatherSubLocks(TableLock parent, TableLock? head)
    {
        for (TableLock? below = head; below is not null; below = below.Next)
        {
            if (below.Parent == parent)
            {
                _gathered.Add(below);
                GatherSubLocks(below);
            }
        }
    }
}
