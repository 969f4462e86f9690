using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>After phase 1 of a recovery: whether the master of a route still has the locks that are held through it.</summary>
internal sealed class RouteCheck(LockSpaceView view, RecoveryPeers peers, UnsettledTrees unsettled)
{
    /// <summary>Decided once for all locks of a resource: the answer must not change while they are moved.</summary>
    public bool IsValid(Route route)
    {
        if (route.CheckedIn == view.Generation)
        {
            return route.IsValid;
        }

        route.CheckedIn = view.Generation;
        route.LookupUnderWay = false; // Lookups count only in their own generation.
        route.Waiting.Clear();
        bool wasClaimedPacked = route.Since == view.Generation;
        bool hasKept = peers.HasKeptLocks(route.Master, route.Since) && (route.Locks > 0 || peers.Continues(route.Master));
        route.IsValid = wasClaimedPacked || (hasKept && !unsettled.Contains(route.Name));
        if (!route.IsValid)
        {
            route.Master = MemberId.None;
        }

        return route.IsValid;
    }

    /// <summary>Whether a tree may be unused for all that this member knows. Replayed locks have new routes too.</summary>
    public bool MayBeUnused(Route route)
    {
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.CanvassUnsettled))
        {
            return route.IsNew;
        }

        return route.IsNew && !unsettled.Contains(route.Name);
    }
}
