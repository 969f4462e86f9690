namespace Cluster.Locks.Mastering;

/// <content>For a shell that would rather not ask than wait for another member.</content>
public sealed partial class LockSpaceCore
{
    /// <summary>True when a request for this resource would go to another member, as far as is known here.</summary>
    public bool IsMasteredElsewhere(ResourceName resource) => _options.Policy == MasteringPolicy.LowestSlot
        ? Server != Self
        : _locks.TryGetRoute(resource, out Route? route) && route.Master != Membership.MemberId.None && route.Master != Self;

    /// <summary>
    /// True when this member masters the lock's resource and nobody else has or wants a lock on it, not even NL. Then it stays the master until the
    /// lock is given up.
    /// </summary>
    public bool TryKeepAlone(LockId id)
    {
        if (!_table.IsAlone(id) || !_locks.TryGetValue(id.Number, out LocalLock? local) || local.Route.IsPaused)
        {
            return false;
        }

        if (!local.KeepsTree)
        {
            local.KeepsTree = true;
            local.Route.Keepers++;
        }

        return true;
    }

    /// <summary>
    /// The shell has numbered its own users of a resource that this member masters, up to this token: those of all others count on from there.
    /// </summary>
    public void CountTokens(FencingToken last)
    {
        if (last.Generation == _table.Generation)
        {
            _table.RaiseTokenCounter(last.Counter);
        }
    }
}
