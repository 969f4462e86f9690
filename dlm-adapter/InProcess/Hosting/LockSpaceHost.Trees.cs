namespace Cluster.Locks.Hosting;

/// <content>Sub-locks: they go with their parent.</content>
internal sealed partial class LockSpaceHost
{
    private static LockId ParentOf(HostedLock? parent, ResourceName resource) => parent switch
    {
        null => default,
        { State: HostedLockState.Held or HostedLockState.Converting } => parent.Id,
        _ => throw new ArgumentException($"a lock on {resource} was requested below a lock that is not held"),
    };

    private static void Attach(HostedLock added, HostedLock? parent)
    {
        if (parent is not null)
        {
            added.Parent = parent;
            (parent.SubLocks ??= []).Add(added);
        }
    }

    private static void Detach(HostedLock gone)
    {
        gone.Parent?.SubLocks!.Remove(gone);
        gone.Parent = null;
    }

    private void ReleaseSubLocks(HostedLock parent, LockFlags flags)
    {
        if (parent.SubLocks is { Count: > 0 } below)
        {
            foreach (HostedLock each in below.ToArray())
            {
                Release(each, flags & LockFlags.IvValBlk); // whoever is gone is gone for all of them
            }
        }
    }
}
