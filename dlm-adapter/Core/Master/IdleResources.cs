using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Gives back a resource that has had no lock for a while, so that its next user masters it.</summary>
internal sealed class IdleResources(LockSpaceView view, LockTable table, ResourceDirectory directory, RouteCache routes)
{
    public void GiveBack()
    {
        LockSpaceOptions options = view.Options;
        while (view.MayServe && table.EarliestIdle is not null && view.Slice.TryVisit())
        {
            if (!table.TryGetFirstIdle(out ResourceName resource, out MonotonicTime since))
            {
                continue;
            }

            if (since + options.IdleResource > view.Now)
            {
                break;
            }

            // The answer to a lookup under way may name this member as master: it would count for more than a Forget that the
            // directory gets after it.
            Route? route = routes.Find(resource);
            if (route is not null && (route.LookupUnderWay || route.IsPaused))
            {
                break;
            }

            table.RemoveIdle(resource);
            if (view.Policy == MasteringPolicy.LowestSlot)
            {
                continue;
            }

            if (route is not null && route.Master == view.Self)
            {
                route.Master = MemberId.None;
            }

            directory.GiveBack(resource, table.TokenCounter);
        }

        if (table.EarliestIdle is { } next)
        {
            view.Arm(MonotonicTime.Max(next + options.IdleResource, view.Now + options.AcknowledgeAfter));
        }
    }
}
