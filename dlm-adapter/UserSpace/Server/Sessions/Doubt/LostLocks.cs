using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The locks of a session whose connection has ended and whose client can't report their release. Its process ends them by
/// requesting them again, as <see cref="LostLockRules"/> allows. Used under the space's gate.
/// </summary>
/// <param name="session">That session.</param>
/// <param name="grace">Ends when the process's other threads have had the time to stop that release 0.6.0 gave them.</param>
/// <param name="mastered">Ends when the locks have a master, at which a request can queue behind them.</param>
internal sealed class LostLocks(Session session, Task grace, Task mastered)
{
    private ILookup<string, SessionLock> ByName => field ??= session.AllLocks.ToLookup(each => each.Resource.Text);

    /// <summary>
    /// The grace that a request must await before <see cref="Yield"/> because it can't queue behind its lost lock: it is a try,
    /// or that lock is in no core. Takes the gate.
    /// </summary>
    public static Task GraceBefore(Session asker, TakeLock request)
    {
        ServedSpace space = asker.Served;
        lock (asker.Space.Gate)
        {
            return space.Record is { Grace.IsCompleted: false } record && UnplacedOf(asker, record).Any() ? record.Grace
                : space.Lost.Count == 0 || ((LockFlags)request.Flags & LockFlags.NoQueue) == 0 ? Task.CompletedTask
                : Task.WhenAll(space.Lost.Select(lost => lost.GraceOf(asker, request.Resource)));
        }
    }

    /// <summary>Ends the lost locks that a request supersedes, at once or soon. Returns flags to add to it.</summary>
    public static LockFlags Yield(
        Session asker, HostedLock? parent, ResourceName resource, LockMode mode, LockFlags flags, RangeTerms? range)
    {
        ServedSpace space = asker.Served;
        if (parent is null && space.Record is { Grants.Unplaced.Count: > 0 } record)
        {
            YieldUnplaced(asker, record, resource, mode, range);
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
    private static void YieldUnplaced(Session asker, SpaceRecord record, ResourceName resource, LockMode mode, RangeTerms? range)
    {
        foreach (RecordedSession lost in UnplacedOf(asker, record))
        {
            record.Change(grants => grants.EraseRoots(
                lost, root => root.Resource == resource && LostLockRules.Supersedes(mode, range, root.Held, hasSubLocks: false)));
        }
    }

    private static IEnumerable<RecordedSession> UnplacedOf(Session asker, SpaceRecord record) =>
        record.Unplaced.Where(each => each.Traits == SessionTraits.None && SpaceRecord.IdentityOf(each.Process) == asker.Process);

    private static bool IsSamePath(HostedLock? one, HostedLock? other) =>
        one is null || other is null ? one == other : one.Resource == other.Resource && IsSamePath(one.Parent, other.Parent);

    private bool IsOf(Session asker) =>
        asker.Client == session.Client && asker.Space == session.Space && asker.Traits == SessionTraits.None;

    private Task GraceOf(Session asker, string resource) => IsOf(asker) && ByName.Contains(resource) ? grace : Task.CompletedTask;

    private bool YieldTo(HostedLock? parent, ResourceName resource, LockMode mode, bool isTry, RangeTerms? range)
    {
        SessionLock[] superseded =
        [
            .. ByName[resource.Text].Where(each => each.IsHeld && IsSamePath(each.Parent, parent)
                && LostLockRules.Supersedes(mode, range, each.Held!.Value, each.SubLocks is { Count: > 0 })),
        ];

        if (superseded.Length == 0 || (isTry && grace.IsCompleted))
        {
            Array.ForEach(superseded, session.Drop);
            return false;
        }

        // On another thread, and so after the request.
        _ = Task.WhenAll(grace, mastered).ContinueWith(_ => Array.ForEach(superseded, session.Drop), TaskScheduler.Default);
        return true;
    }
}
