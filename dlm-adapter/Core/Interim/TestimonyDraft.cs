using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Collects the entries of a testimony. "Slices" in docs/internals/lock-managers.md says why none is missed.</summary>
internal sealed class TestimonyDraft(Testimony head, LockTable table, MasterDirectory share, Func<ResourceName, bool> staysHere)
{
    private readonly BlockList<ResourceName> _mastered = new();
    private readonly BlockList<(ResourceName Root, MemberId Member)> _referrals = new();
    private readonly BlockList<LockRecord> _locks = new();

    /// <summary>It is true only after the end of <see cref="Walk"/>.</summary>
    public Testimony Result => head with { Mastered = _mastered, Referrals = _referrals, Locks = _locks };

    public IEnumerable<int> Walk(WorkSlice slice) =>
        slice.Walk(() => table.RootCount, ListTree).Concat(slice.Walk(() => share.Count, ListEntry));

    /// <summary>Lists a tree and its directory entry now, because they may be gone when the walk gets there.</summary>
    public void Preserve(ResourceName root)
    {
        if (table.PlaceOfTree(root) is >= 0 and int tree)
        {
            ListTree(tree);
        }

        if (share.PlaceOf(root) is >= 0 and int entry)
        {
            ListEntry(entry);
        }
    }

    public void Refer(ResourceName root, MemberId member)
    {
        if (member != head.Witness && !head.Served.Contains(member))
        {
            _referrals.Add((root, member));
        }
    }

    private void ListTree(int place)
    {
        ResourceName root = table.RootAt(place).Name;
        if (staysHere(root))
        {
            _mastered.Add(root);
        }

        table.ListHeldAt(place, head.Subjects, _locks);
    }

    private void ListEntry(int place)
    {
        MasterDirectory.Entry entry = share.At(place);
        if (entry.ToldIn <= head.Generation)
        {
            Refer(entry.Name, entry.Master);
        }
    }
}
