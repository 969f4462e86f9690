using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Trees whose master is not known: a new generation has cut their move short, or a lock in them was replayed. Every master drops
/// them, and their holders rebuild them. They are kept until a recovery is completed: in one that was broken off, some members
/// may have heard of them and others not.
/// </summary>
internal sealed class UnsettledTrees(LockSpaceView view, LockTable table, ReliableChannel channel, ResourceDirectory directory)
{
    private readonly PackedTable<Root> _roots = new();

    private IEnumerable<ResourceName> All => Enumerable.Range(0, _roots.Count).Select(place => _roots[place].Name);

    public bool Contains(ResourceName root) => _roots.Count > 0 && _roots.Find(root) >= 0;

    public void Clear() => _roots.Clear();

    /// <summary>Adds the moves that this member knows of, and drops all unsettled trees from the table.</summary>
    public void BeginGeneration(IEnumerable<ResourceName> moving)
    {
        Learn([.. moving]);
        foreach (ResourceName root in All)
        {
            table.DropTree(root);
            directory.Remove(root);
        }
    }

    /// <summary>Adds the trees that another member knows of, or that this one has replayed locks in.</summary>
    public void Learn(IReadOnlyList<ResourceName> roots)
    {
        foreach (ResourceName root in roots)
        {
            // Once: what is here afterwards comes from its holders.
            if (!Contains(root))
            {
                _roots.Add(new Root(root));
                table.DropTree(root);
                directory.Remove(root);
            }
        }
    }

    public void TellPeers(MemberId[] peers)
    {
        if (view.HasFallenBack)
        {
            return; // all trees are rebuilt: see PolicySwitch
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.ForgetMoves))
        {
            return;
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.RelayNoUnsettled) && view.Self == view.MemberIds[0])
        {
            return;
        }

        foreach (ResourceName[] batch in All.Chunk(view.Options.BatchSize))
        {
            Array.ForEach(peers, peer => channel.Send(peer, new LockMessageBody.Unsettled(batch)));
        }
    }

    /// <summary>A tree's new master may hear of it from a third member only after the first holder has sent its locks.</summary>
    /// <param name="used">The trees that this member has locks in. In a large lock space it tells only their masters.</param>
    public IEnumerable<int> TellNewMasters(IEnumerable<ResourceName> used)
    {
        if (view.HasFallenBack)
        {
            Clear(); // all members have reported that they dropped their tables
        }

        var batches = new MessageBatches<ResourceName>(
            channel, view.Options.BatchSize, static full => new LockMessageBody.Unsettled(full));
        IEnumerable<ResourceName> told = view.MeshLimit.IsExceeded && _roots.Count > 0 ? [.. used.Where(Contains).Distinct()]
            : All;
        foreach (ResourceName root in told)
        {
            MemberId master = view.Policy == MasteringPolicy.LowestSlot ? view.Server : directory.MemberFor(root);
            if (master != view.Self)
            {
                batches.Add(master, root);
            }

            yield return 0;
        }

        batches.SendRest();
    }

    private readonly record struct Root(ResourceName Name) : IPackedEntry
    {
        uint IPackedEntry.NumberHash => 0; // found by name only
    }
}
