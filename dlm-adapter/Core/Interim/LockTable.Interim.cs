using Cluster.Membership;

namespace Cluster.Locks;

/// <content>The locks of unfenced members, in an interim generation.</content>
public sealed partial class LockTable
{
    /// <summary>
    /// Whether a tree may have locks that the table lacks; null if none may. <see cref="GrantAfterRecovery"/> leaves such a tree
    /// for a later call, and the caller makes no other operation on it.
    /// </summary>
    internal Func<ResourceName, bool>? IsWithheld { get; set; }

    internal bool Withholds(ResourceName root) => IsWithheld is not null && IsWithheld(root);

    internal bool Withholds(LockId id) => IsWithheld is not null && TryGetRoot(id, out ResourceName root) && IsWithheld(root);

    /// <summary>The locks that these owners hold, parents first, each in the mode that its owner may rely on.</summary>
    internal List<LockRecord> HeldBy(ReadOnlySpan<MemberId> owners)
    {
        // Records are large, so they are made only when their number is known.
        List<TableLock> unpacked = [];
        List<int> packed = [];
        for (int place = 0; place < _roots.Count; place++)
        {
            ref TableRoot root = ref _roots[place];
            if (root.Unpacked is { } resource)
            {
                FindHeld(resource, owners, unpacked);
            }
            else if (!root.IsIdle && owners.Contains(root.Holder.Owner))
            {
                packed.Add(place);
            }
        }

        List<LockRecord> found = new(unpacked.Count + packed.Count);
        foreach (TableLock held in unpacked)
        {
            found.Add(Settle(ToRecord(held)));
        }

        foreach (int place in packed)
        {
            ref TableRoot root = ref _roots[place];
            found.Add(new LockRecord(
                root.Name, root.Holder, Parent: default, TableLockState.Granted, root.Granted, root.Granted, root.Flags,
                LockAttributes.None, root.Told, root.Operation, root.Token, TimeLeft: null));
        }

        return found;
    }

    /// <summary>
    /// Adds a lock from <see cref="HeldBy"/>, unless it is here. It may conflict with a replayed claim that was adopted while the
    /// tree was withheld; both then exclude further grants.
    /// </summary>
    internal void Retain(in LockRecord record)
    {
        if (Exists(record.Id))
        {
            return;
        }

        TableLock? parent = FindLock(record.Parent);
        TableResource resource = GetOrAdd(parent?.Resource, record.Resource, Generation);
        resource.ValueNotValid |= resource.IsIdle;
        TableLock retained = Rent(record.Id, resource, parent, record.Operation, record.Range);
        retained.State = TableLockState.Granted;
        retained.Granted = retained.Believed = retained.Requested = record.Granted;
        retained.Token = record.Token;
        retained.Set(LockAttributes.UsesValue, (record.Attributes & LockAttributes.UsesValue) != 0);
        resource.Hold(retained);
        resource.Granted.AddTail(retained);
    }

    private static void FindHeld(TableResource resource, ReadOnlySpan<MemberId> owners, List<TableLock> into)
    {
        FindInQueue(resource.Granted.Head, owners, into);
        FindInQueue(resource.Queued?.Converting.Head, owners, into);
        for (TableResource? below = resource.Tree?.FirstChild; below is not null; below = below.Tree!.Next)
        {
            FindHeld(below, owners, into);
        }
    }

    private static void FindInQueue(TableLock? head, ReadOnlySpan<MemberId> owners, List<TableLock> into)
    {
        for (TableLock? held = head; held is not null; held = held.Next)
        {
            if (owners.Contains(held.Id.Owner))
            {
                into.Add(held);
            }
        }
    }

    private bool Withholds(TableResource resource) =>
        resource.Parent is { } parent ? Withholds(parent) : Withholds(resource.Name);

    // The table may still grant a waiting conversion, and then other locks that conflict with the former mode.
    internal static LockRecord Settle(LockRecord held)
    {
        LockMode certain = held.State == TableLockState.Granted ? held.Granted : CertainMode(new LockClaim
        {
            Resource = held.Resource,
            Id = held.Id,
            Granted = held.Granted,
            Token = held.Token,
            Operation = held.Operation,
            Requested = held.Requested,
            Flags = held.Flags,
        });
        return held with { State = TableLockState.Granted, Granted = certain, Requested = certain };
    }
}
