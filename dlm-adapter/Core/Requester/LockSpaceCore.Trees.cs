using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>
/// Resource trees at the holder's side: a sub-lock goes to the master of the root's resource, which has its parent, and moves to a
/// new master behind it.
/// </content>
public sealed partial class LockSpaceCore
{
    // Null for a lock without a parent.
    private LocalLock? FindParent(LockId parent, ResourceName resource)
    {
        if (parent == default)
        {
            return null;
        }

        // Its user must have been told of its first grant.
        if (Find(parent, out LocalLock? found) != LockCallResult.Accepted
            || found is not { IsHeld: true } or { Undelivered: true, Operation: 1 })
        {
            throw new ArgumentException($"a lock on {resource} below the lock {parent} was asked for, but this member does not hold that");
        }

        int depth = (found.Branch?.Depth ?? 1) + 1;
        return depth <= _table.MaxDepth ? found : throw new ArgumentException(
            $"a lock on {resource} would be on level {depth} of its tree of resources, but there are {_table.MaxDepth} at most");
    }

    private static void Attach(LocalLock added, ResourceName resource, LocalLock parent)
    {
        added.Branch = new LocalBranch(resource, parent);
        parent.SubLocks++;
    }

    // Its user does not want it any more.
    private static void Detach(LocalLock given)
    {
        if (given.Branch is { Parent: { } parent })
        {
            parent.SubLocks--;
            given.Branch.Parent = null;
        }
    }

    // What is still below it was given up before it, and that is on its way.
    private void ServeUnlock(LockId id, LockFlags flags, ValueContents value)
    {
        if (_table.Unlock(id, LockFlags.ForceUnlock | flags, value.Span) == LockCallResult.HasSubLocks)
        {
            _table.UnlockSubLocks(id);
            _table.Unlock(id, LockFlags.ForceUnlock | flags, value.Span);
        }

        DrainTable();
    }

    private void ServeSubRequest(MemberId from, LockMessageBody.Request request)
    {
        // When the parent is gone, so is the wish.
        _table.Request(
            request.Resource,
            new LockId(from, request.Number),
            request.Mode,
            request.Flags,
            request.Operation,
            new LockId(from, request.Parent));
        DrainTable();
    }
}
