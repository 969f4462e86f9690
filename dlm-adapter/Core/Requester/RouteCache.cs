namespace Cluster.Locks.Mastering;

/// <summary>Remembers who masters a resource while it has local locks, and for a while after the last one.</summary>
internal sealed class RouteCache(LockSpaceView view, LocalLocks locks)
{
    // Without locks, in the order in which they became so.
    private readonly LinkedList<Route> _idle = [];

    public void Clear() => _idle.Clear();

    public Route? Find(ResourceName resource) => locks.TryGetRoute(resource, out Route? route) ? route : null;

    /// <summary>The route of a resource, made if there is none; kept until <see cref="ListIfIdle"/> finds it unused.</summary>
    public Route Use(ResourceName resource)
    {
        if (!locks.TryGetRoute(resource, out Route? route))
        {
            route = new Route(resource);
            locks.AddRoute(route);
        }

        route.IsFirstUse = false;
        if (route.IdleNode is { List: not null } idle)
        {
            _idle.Remove(idle);
        }

        return route;
    }

    /// <summary>Removes a lock that has ended; its route may become idle.</summary>
    public void Unlink(LocalLock removed)
    {
        removed.Detach();
        locks.Remove(removed);
        view.Summary?.Remove(removed.Route.Name);
        removed.Route.Keepers -= removed.KeepsTree ? 1 : 0;
        removed.Route.Locks--;
        if (removed.Route is { IsFirstUse: true, Locks: 0, LookupUnderWay: false })
        {
            locks.RemoveRoute(removed.Route);
        }
        else
        {
            ListIfIdle(removed.Route);
        }
    }

    public void ListIfIdle(Route route)
    {
        if (route.Locks > 0 || route.IdleNode is { List: not null })
        {
            return;
        }

        route.IdleSince = view.Now;
        route.IdleNode ??= new LinkedListNode<Route>(route);
        _idle.AddLast(route.IdleNode);
        view.Arm(view.Now + view.Options.IdleResource);
    }

    /// <summary>Drops the routes that have been idle for long enough.</summary>
    public void ForgetIdle()
    {
        while (_idle.First is { } oldest
            && oldest.Value.IdleSince + view.Options.IdleResource <= view.Now
            && view.Slice.TryVisit())
        {
            _idle.Remove(oldest);
            if (oldest.Value.LookupUnderWay || oldest.Value.IsPaused)
            {
                oldest.Value.IdleSince = view.Now; // the answer concerns this one: see IdleResources
                _idle.AddLast(oldest);
                continue;
            }

            locks.RemoveRoute(oldest.Value);
        }

        if (_idle.First is { } next)
        {
            view.Arm(next.Value.IdleSince + view.Options.IdleResource);
        }
    }
}
