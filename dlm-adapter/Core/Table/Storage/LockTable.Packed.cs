using System.Runtime.CompilerServices;
using Cluster.Consensus;

namespace Cluster.Locks;

/// <content>
/// Roots on which there is one plain lock or none, as on most: they are packed (<see cref="TableRoot"/>). Whoever has a resource for itself gets at once
/// whatever it asks for, by rules 1 to 3, and keeps nobody waiting; that is all there is to do here. For anything else the root is unpacked first.
/// </content>
public sealed partial class LockTable
{
    // With these there is more to know of a lock or its resource than is packed.
    private const LockFlags NotPlain = LockFlags.ValBlk | LockFlags.IvValBlk | LockFlags.Persistent;

    private readonly PackedTable<TableRoot> _roots = new();
    private readonly Stack<TableResource> _freeRoots = new();

    // Where the lock is packed; negative when it is not.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int PlaceOf(LockId id)
    {
        int place = _roots.FirstNumbered((uint)id.GetHashCode());
        while (place >= 0 && !_roots[place].Holder.Equals(id))
        {
            place = _roots.NextNumbered(place);
        }

        return place;
    }

    private bool TryRequestPacked(ResourceName name, LockId id, LockMode mode, LockFlags flags, uint operation)
    {
        if ((flags & NotPlain) != 0)
        {
            return false;
        }

        int place = _roots.Find(name);
        if (place < 0)
        {
            place = _roots.Add(new TableRoot { Name = name });
        }
        else if (!_roots[place].IsIdle)
        {
            return false;
        }

        _roots[place].Holder = id;
        _roots.AddNumber(place);
        GrantPacked(ref _roots[place], isNew: true, mode, flags, operation);
        return true;
    }

    private LockCallResult ConvertPacked(int place, LockMode mode, LockFlags flags, uint operation)
    {
        ref TableRoot root = ref _roots[place];
        if (operation <= root.Operation)
        {
            return LockCallResult.Accepted;
        }

        if (!LockFlagRules.FitConversion(root.Granted, mode, flags))
        {
            return LockCallResult.InvalidArgument;
        }

        GrantPacked(ref root, isNew: false, mode, flags, operation);
        return LockCallResult.Accepted;
    }

    private void GrantPacked(ref TableRoot root, bool isNew, LockMode mode, LockFlags flags, uint operation)
    {
        root.Operation = operation;
        root.Flags = flags;
        root.Granted = mode;
        ResetNotices(ref root.Told);
        root.Token = IssueToken(root.Token, isNew);
        Grants++;
        Completions.Add(new LockCompletion(root.Holder, operation, LockStatus.Granted, mode, root.Token));
    }

    private void UnlockPacked(int place)
    {
        _roots.RemoveNumber(place);
        BecomeIdle(place);
    }

    // What nobody but its holder knows of, and with nothing under way.
    private bool TryAdoptPacked(in LockClaim claim)
    {
        if (!claim.Parent.Equals(default) || claim.Requested is not null || claim.IsPersistent || !claim.Value.IsEmpty || Contains(claim.Resource))
        {
            return false;
        }

        int place = _roots.Add(new TableRoot
        {
            Name = claim.Resource,
            Holder = claim.Id,
            AdoptedIn = (uint)Generation.Value,
            Operation = claim.Operation,
            Granted = claim.Granted,
            Token = claim.Token,
            ValueNotValid = true, // nobody vouches for it
            AwaitsPass = true,
        });
        _roots.AddNumber(place);
        return true;
    }

    // Null when nobody has or wants it.
    private TableResource? FindRoot(ResourceName name) =>
        _roots.Find(name) is >= 0 and int place && !_roots[place].IsIdle ? Unpack(place) : null;

    private TableLock? FindLock(LockId id) =>
        _locks.Find(id) ?? (PlaceOf(id) is >= 0 and int place ? Unpack(place).Granted.Head : null);

    // The caller puts a lock on it if it has none.
    private TableResource Unpack(int place)
    {
        ref TableRoot root = ref _roots[place];
        if (root.Unpacked is { } known)
        {
            return known;
        }

        TableResource resource = _freeRoots.TryPop(out TableResource? free) ? free : new TableResource();
        resource.Name = root.Name;
        resource.AdoptedIn = root.AdoptedIn;
        resource.NeedsPass = root.AwaitsPass;
        resource.OrderLost = root.AwaitsPass;
        resource.ValueNotValid = root.ValueNotValid;
        if (root.Holder.Number != 0)
        {
            _roots.RemoveNumber(place);
            TableLock held = Rent(root.Holder, resource, parent: null, root.Operation);
            held.State = TableLockState.Granted;
            held.Granted = root.Granted;
            held.Believed = root.Granted;
            held.Requested = root.Granted;
            held.Token = root.Token;
            held.Flags = root.Flags;
            held.Told = root.Told;
            resource.Hold(held);
            resource.Granted.AddTail(held);
            root.Holder = default;
        }

        root.Unpacked = resource;
        return resource;
    }

    // When a single plain lock is all that is left. The caller has no more to do with either.
    private void PackIfPlain(TableResource resource)
    {
        if (resource is not { Queued: null, Value: null, NeedsPass: false, Parent: null, HasSubResources: false }
            || resource.Granted.Head is not { Next: null, Branch: null, Attributes: LockAttributes.None } held
            || held.Requested != held.Granted)
        {
            return;
        }

        int place = _roots.Find(resource.Name);
        ref TableRoot root = ref _roots[place];
        root.Unpacked = null;
        root.Holder = held.Id;
        root.Operation = held.Operation;
        root.Granted = held.Granted;
        root.Token = held.Token;
        root.Flags = held.Flags;
        root.Told = held.Told;
        root.ValueNotValid = resource.ValueNotValid;
        root.AwaitsPass = false;
        _roots.AddNumber(place);

        resource.Granted.Remove(held);
        resource.Release(held);
        _locks.Remove(held);
        Free(held);
        FreeRoot(resource);
    }

    // The last lock is gone.
    private void BecomeIdle(int place)
    {
        ref TableRoot root = ref _roots[place];
        root = new TableRoot { Name = root.Name, AdoptedIn = root.AdoptedIn, IdleSince = Now, IsListedIdle = root.IsListedIdle };
        if (!root.IsListedIdle)
        {
            ListIdle(ref root);
        }
    }

    private void ListIdle(ref TableRoot root)
    {
        root.IsListedIdle = true;
        _idle.Enqueue(new IdleRoot(root.Name, root.IdleSince));
    }

    private void FreeRoot(TableResource resource)
    {
        ForgetValue(resource);
        if (_freeRoots.Count < MaxFree)
        {
            _freeRoots.Push(resource);
        }
    }

    private readonly record struct IdleRoot(ResourceName Name, MonotonicTime Since);
}
