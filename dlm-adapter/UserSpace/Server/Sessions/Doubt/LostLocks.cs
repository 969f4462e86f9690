using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The locks of a session whose connection has ended and whose client can't report their release. Its process ends them by
/// requesting them again, as <see cref="LostLockRules"/> allows. Used under the space's gate.
/// </summary>
/// <param name="session">That session.</param>
/// <param name="grace">Ends when the process's other threads have had the time to stop that release 0.6.0 gave them.</param>
internal sealed class LostLocks(Session session, Task grace)
{
    private ILookup<ResourceName, SessionLock>? _byName;

    /// <summary>Ends the lost locks that a request supersedes, at once or soon. Returns flags to add to it.</summary>
    public static LockFlags Yield(
        Session asker, HostedLock? parent, ResourceName resource, LockMode mode, LockFlags flags, RangeTerms? range)
    {
        ServedSpace space = asker.Served;
        if (parent is null && space.Record is { Grants.Unplaced.Count: > 0 } record)
        {
            YieldUnplaced(record, SpaceRecord.ToRecorded(asker.Client.Holder), resource, mode, range);
        }

        bool isAwaited = false;
        foreach (LostLocks lost in space.Lost)
        {
            isAwaited |= lost.IsOf(asker) && lost.YieldTo(parent, resource, mode, (flags & LockFlags.NoQueue) != 0, range);
        }

        // So the lock stays with the process until that releases it.
        return isAwaited ? LockFlags.HeadQue : LockFlags.None;
    }

    /// <summary>A process may connect again and request a lock before lockd has seen the break. Takes the gate.</summary>
    public void YieldToWaiting(Session[] open)
    {
        lock (session.Space.Gate)
        {
            foreach (SessionLock asked in open.Where(IsOf).SelectMany(each => each.AllLocks))
            {
                if (asked is { State: HostedLockState.Requesting, Asked: var mode })
                {
                    YieldTo(asked.Parent, asked.Resource, mode, isTry: false, range: null);
                }
            }
        }
    }

    // The whole lock space waits for these, so a root is in the way even if it is compatible.
    private static void YieldUnplaced(
        SpaceRecord record, RecordedProcess process, ResourceName resource, LockMode mode, RangeTerms? range)
    {
        foreach (RecordedSession lost in record.Unplaced.Where(each => each.Traits == 0 && each.Process.IsSame(process)))
        {
            record.Change(grants => grants.EraseRoots(
                lost, root => root.Resource == resource && LostLockRules.Supersedes(mode, range, root.Held, hasSubLocks: false)));
        }
    }

    private static bool IsSamePath(HostedLock? one, HostedLock? other) =>
        one is null || other is null ? one == other : one.Resource == other.Resource && IsSamePath(one.Parent, other.Parent);

    private bool IsOf(Session asker) =>
        asker.Client == session.Client && asker.Space == session.Space && asker.Traits == SessionTraits.None;

    private bool YieldTo(HostedLock? parent, ResourceName resource, LockMode mode, bool isTry, RangeTerms? range)
    {
        _byName ??= session.AllLocks.ToLookup(each => each.Resource);
        SessionLock[] superseded =
        [
            .. _byName[resource].Where(each => each.IsHeld && IsSamePath(each.Parent, parent)
                && LostLockRules.Supersedes(mode, range, each.Held!.Value, each.SubLocks is { Count: > 0 })),
        ];

        // A lock in doubt has its grace in any case: nothing is granted before the recovery.
        if (superseded.Length == 0 || (isTry && (grace.IsCompleted || session.IsInDoubt)))
        {
            Array.ForEach(superseded, session.Drop);
            return false;
        }

        // On another thread, and so after the request.
        _ = grace.ContinueWith(_ => Array.ForEach(superseded, session.Drop), TaskScheduler.Default);
        return true;
    }
}
