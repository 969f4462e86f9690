using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Trees whose master is not known: a new generation has cut their move short, or a lock in them was replayed. Every master drops
/// them, and their holders rebuild them. They are kept until a recovery is completed: in one that was broken off, some members
/// may have heard of them and others not.
/// </summary>
internal sealed class UnsettledTrees(LockSpaceView view, LockTable table, ReliableChannel channel, ResourceDirectory directory)
{
    private readonly NameSet _roots = new();

    public bool Contains(ResourceName root) => _roots.Contains(root);

    public void Clear() => _roots.Clear();

    /// <summary>Adds the moves that this member knows of.</summary>
    public void BeginGeneration(IEnumerable<ResourceName> moving) => Learn([.. moving]);

    /// <summary>A walk in phase 1 that drops what a recovery that was broken off has rebuilt of them.</summary>
    public IEnumerable<int> DropAgain() => WorkSlice.Each(_roots.All, table.DropTree);

    /// <summary>Adds the trees that another member knows of, or that this one has replayed locks in.</summary>
    public void Learn(IReadOnlyList<ResourceName> roots)
    {
        foreach (ResourceName root in roots)
        {
            // Once: what is here afterwards comes from its holders.
            if (!Contains(root))
            {
                _roots.Add(root);
                directory.Remove(root); // First, because it lets a testimony under way list the tree.
                table.DropTree(root);
            }
        }
    }

    public IEnumerable<int> TellPeers(MemberId[] peers)
    {
        if (view.HasFallenBack)
        {
            yield break; // all trees are rebuilt: see PolicySwitch
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.ForgetMoves))
        {
            yield break;
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.RelayNoUnsettled) && view.Self == view.MemberIds[0])
        {
            yield break;
        }

        foreach (ResourceName[] batch in _roots.All.Chunk(view.Options.BatchSize))
        {
            Array.ForEach(peers, peer => channel.Send(peer, new LockMessageBody.Unsettled(batch)));
            for (int told = 0; told < batch.Length; told++)
            {
                yield return told;
            }
        }
    }

    /// <summary>A tree's new master may hear of it from a third member only after the first holder has sent its locks.</summary>
    /// <param name="isUsed">Whether this member has locks in a tree. In a large lock space it tells only of those.</param>
    public IEnumerable<int> TellNewMasters(Func<ResourceName, bool> isUsed)
    {
        if (view.HasFallenBack)
        {
            Clear(); // all members have reported that they dropped their tables
        }

        var batches = new MessageBatches<ResourceName>(
            channel, view.Options.BatchSize, static full => new LockMessageBody.Unsettled(full));
        foreach (ResourceName root in _roots.All)
        {
            MemberId master = view.Policy == MasteringPolicy.LowestSlot ? view.Server : directory.MemberFor(root);
            if (master != view.Self && (!view.MeshLimit.IsExceeded || isUsed(root)))
            {
                batches.Add(master, root);
            }

            yield return 0;
        }

        batches.SendRest();
    }
}
