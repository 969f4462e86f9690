using Cluster.Membership;

namespace Cluster.Locks;

/// <content>A recovery one tree at a time. A tree is named by its place, from 0 to below <see cref="RootCount"/>.</content>
public sealed partial class LockTable
{
    internal int RootCount => _roots.Count;

    internal ref readonly TableRoot RootAt(int place) => ref _roots[place];

    internal void Prefetch(ResourceName root) => _roots.Prefetch(root);

    /// <summary>Whether the tree is here, and was not adopted after that generation.</summary>
    internal bool HasHadSince(ResourceName root, Generation generation) =>
        _roots.Find(root) is >= 0 and int place && _roots[place].AdoptedIn <= generation.Value;

    /// <summary><see cref="PurgeOwners"/> for one tree.</summary>
    internal void PurgeAt(int place, Func<MemberId, bool> isGone)
    {
        if (_roots[place].Unpacked is { } root)
        {
            PurgeTree(root, isGone);
        }
        else if (_roots[place].Holder is { Number: not 0 } holder && isGone(holder.Owner))
        {
            UnlockPacked(place);
        }
    }

    /// <summary>The pass after a recovery where it can grant anything. <see cref="EndPassAt"/> follows for each tree.</summary>
    internal void PassContended()
    {
        List<TableResource> due = [];
        for (QueuedLocks? queues = _contended.First; queues is not null; queues = queues.Next)
        {
            if (queues.Resource!.NeedsPass)
            {
                due.Add(queues.Resource);
            }
        }

        due.ForEach(Pass);
    }

    internal void EndPassAt(int place)
    {
        _roots[place].AwaitsPass = false;
        if (_roots[place].Unpacked is { } root && !Withholds(root))
        {
            VisitTree(root, static resource => resource.NeedsPass = resource.OrderLost = false);
        }
    }

    private static void VisitTree(TableResource resource, Action<TableResource> visit)
    {
        visit(resource);
        for (TableResource? below = resource.Tree?.FirstChild; below is not null; below = below.Tree!.Next)
        {
            VisitTree(below, visit);
        }
    }

    private void PurgeTree(TableResource root, Func<MemberId, bool> isGone)
    {
        VisitTree(root, resource => Gather(resource, held => !held.Is(LockAttributes.Orphan) && isGone(held.Id.Owner)));
        BereaveGathered();
        LeaveFreed();
    }
}
