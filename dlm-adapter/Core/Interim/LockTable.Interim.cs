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

    /// <summary>The place of a tree; negative if it is not here.</summary>
    internal int PlaceOfTree(ResourceName root) => _roots.Find(root);

    /// <summary>Lists what these owners hold in a tree, parents first, each in the mode that its owner may rely on.</summary>
    internal void ListHeldAt(int place, ReadOnlySpan<MemberId> owners, BlockList<LockRecord> into)
    {
        ref TableRoot root = ref _roots[place];
        if (root.Unpacked is { } resource)
        {
            FindHeld(resource, owners, into);
        }
        else if (!root.IsIdle && owners.Contains(root.Holder.Owner))
        {
            into.Add(new LockRecord(
                root.Name, root.Holder, Parent: default, TableLockState.Granted, root.Granted, root.Granted, root.Flags,
                LockAttributes.None, root.Told, root.Operation, root.Token, TimeLeft: null));
        }
    }

    /// <summary>
    /// Adds a lock from <see cref="ListHeldAt"/>, unless it is here. It may conflict with a replayed claim that was adopted while
    /// the tree was withheld; both then exclude further grants.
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

    private void FindHeld(TableResource resource, ReadOnlySpan<MemberId> owners, BlockList<LockRecord> into)
    {
        FindInQueue(resource.Granted.Head, owners, into);
        FindInQueue(resource.Queued?.Converting.Head, owners, into);
        for (TableResource? below = resource.Tree?.FirstChild; below is not null; below = below.Tree!.Next)
        {
            FindHeld(below, owners, into);
        }
    }

    private void FindInQueue(TableLock? head, ReadOnlySpan<MemberId> owners, BlockList<LockRecord> into)
    {
        for (TableLock? held = head; held is not null; held = held.Next)
        {
            if (owners.Contains(held.Id.Owner))
            {
                into.Add(Settle(ToRecord(held)));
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
