using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>A recovery's walks over the trees that this member masters; see <see cref="WorkSlice"/>.</summary>
internal sealed class MasteredTrees(LockSpaceView view, LockTable table, ReliableChannel channel, ResourceDirectory directory)
{
    private Func<MemberId, bool> IsGone => field ??= owner => !view.IsMember(owner) && !view.IsUnfenced(owner);

    /// <summary>Drops the locks of departed members, unused trees, and what was adopted in a pass that was broken off.</summary>
    public IEnumerable<int> Tidy() => view.Slice.Walk(() => table.RootCount, place =>
    {
        table.PurgeAt(place, IsGone);
        ref readonly TableRoot root = ref table.RootAt(place);
        bool isUnfinished = root.AdoptedIn > view.LastCompleted.Value;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.KeepUnfinishedAdoptions))
        {
            isUnfinished = false;
        }

        if (isUnfinished || root.IsIdle)
        {
            table.DropTree(root.Name);
        }
    });

    public IEnumerable<int> Purge() => view.Slice.Walk(() => table.RootCount, place => table.PurgeAt(place, IsGone));

    /// <summary>Reports each tree whose entry its directory member lacks.</summary>
    public IEnumerable<int> TellDirectory()
    {
        if (view.Policy == MasteringPolicy.LowestSlot)
        {
            yield break;
        }

        var batches = new MessageBatches<ResourceName>(
            channel, view.Options.BatchSize, static full => new LockMessageBody.Mastered(full));
        foreach (int place in view.Slice.Walk(() => table.RootCount, at => Tell(at, batches)))
        {
            yield return place;
        }

        batches.SendRest();
    }

    private void Tell(int place, MessageBatches<ResourceName> batches)
    {
        ResourceName root = table.RootAt(place).Name;
        if (directory.IsKnown(root, out MemberId member))
        {
            return;
        }

        if (member == view.Self)
        {
            directory.Enter(root, member);
        }
        else
        {
            batches.Add(member, root);
        }
    }
}
