using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>The users' side of a tree that moves.</summary>
internal sealed class PausedTrees(
    LockSpaceView view,
    LocalLocks locks,
    RouteCache routes,
    PendingWaits waits,
    ReliableChannel channel,
    OperationSender sender)
{
    private readonly List<Route> _paused = [];

    public void OnPause(MemberId from, LockMessageBody.Pause pause)
    {
        if (!view.HoldsLease(view.Now))
        {
            return; // It could serve neither as the tree's master nor as its directory, so the move is to be given up.
        }

        if (routes.Find(pause.Resource) is { } route)
        {
            Pause(route);
        }

        channel.Send(from, new LockMessageBody.Paused(pause.Resource, pause.Move));
    }

    public void Pause(Route route)
    {
        if (!route.IsPaused)
        {
            route.IsPaused = true;
            route.IsFirstUse = false;
            _paused.Add(route);
        }
    }

    /// <summary>
    /// What was asked before the move is in the new master's queues; what was kept back is asked now, in its order.
    /// </summary>
    public void Resume(ResourceName root, MemberId master)
    {
        if (routes.Find(root) is not { IsPaused: true } route)
        {
            return;
        }

        route.IsPaused = false;
        _paused.Remove(route);
        RedirectReleases(route, master);
        route.Master = master;
        route.Since = view.Generation;
        waits.Redirect(route, master);

        ulong[] kept = [.. route.Waiting];
        route.Waiting.Clear();
        foreach (ulong number in kept)
        {
            if (locks.TryGetValue(number, out LocalLock? local))
            {
                SendKept(local, master);
            }
        }

        routes.ListIfIdle(route);
    }

    /// <summary>Ends all pauses. Returns the trees in which this member has locks: it does not know their master.</summary>
    public ResourceName[] EndAll()
    {
        ResourceName[] unsettled = [.. _paused.Where(route => route.Locks > 0).Select(route => route.Name)];
        foreach (Route route in _paused)
        {
            route.IsPaused = false;
        }

        _paused.Clear();
        return unsettled;
    }

    // A member that is still recovering may have kept a release since before the pause.
    private void RedirectReleases(Route route, MemberId master)
    {
        foreach (ulong number in locks.KeptReleases)
        {
            if (locks.TryGetValue(number, out LocalLock? local) && local.Route == route && local.SentTo == route.Master)
            {
                local.SentTo = master;
            }
        }
    }

    private void SendKept(LocalLock kept, MemberId master)
    {
        if (kept.State == LocalLockState.Releasing)
        {
            kept.SentTo = master;
        }

        if (!view.IsServing)
        {
            return; // sent when the recovery is over
        }

        if (kept.State == LocalLockState.Releasing)
        {
            sender.SendRelease(kept);
        }
        else
        {
            sender.SendKeptOperation(kept);
        }
    }
}
