using System.Diagnostics.CodeAnalysis;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// The locks of this member's users, in the order in which they were asked for, and the routes to their masters. A lock may rest for days, and there may be
/// millions: old ones that rest are packed. Whoever looks for one of those, or for its route, finds both unpacked, behind all others.
/// </summary>
/// <param name="unpacked">How many of the newest locks are left as they are.</param>
internal sealed class LocalLocks(int unpacked)
{
    // For each new lock, so that packing keeps up with asking.
    private const int LooksForOne = 2;

    private readonly LargeMap<ulong, LocalLock> _locks = new(static each => each.Number);
    private readonly LargeMap<ResourceName, Route> _routes = new(static each => each.Name);
    private readonly PackedTable<PackedHold> _packed = new();

    // Where to look next for one that may be packed; null: at the first.
    private LocalLock? _next;

    // The last one that the walk has returned.
    private LocalLock? _walked;
    private bool _isWalking;

    // The one that NextInTurn returns next; null: the first.
    private LocalLock? _inTurn;

    public int Count => _locks.Count + _packed.Count;

    /// <summary>The locks, by number, whose release is kept back.</summary>
    public SortedSet<ulong> KeptReleases { get; } = [];

    /// <summary>The number of the newest lock, which may have ended.</summary>
    public ulong NewestNumber { get; private set; }

    /// <summary>The first one that is not packed.</summary>
    public LocalLock? First { get; private set; }

    /// <summary>The last one that is not packed.</summary>
    public LocalLock? Last { get; private set; }

    /// <summary>How many are packed.</summary>
    public int PackedCount => _packed.Count;

    /// <summary>Whose objects serve as the entries of packed locks; null: nobody's.</summary>
    public IEntryLender? Lender { get; set; }

    /// <summary>A packed one, by a number from 0 on; good until another lock is looked for.</summary>
    public LockEntry PackedAt(int place) => _packed[place].Entry;

    /// <summary>The entry of a lock if it is packed, which it stays.</summary>
    public LockEntry? FindPacked(ulong number) => PlaceOf(number) is >= 0 and int place ? PackedAt(place) : null;

    /// <summary>Returns all entries for good. The core may still read them, so their grants must not change.</summary>
    public void EndLending()
    {
        for (int place = 0; place < PackedCount; place++)
        {
            Lender?.TakeBack(PackedAt(place));
        }

        Lender = null;
    }

    public bool TryGetValue(ulong number, [NotNullWhen(true)] out LocalLock? found)
    {
        if (_locks.TryGetValue(number, out found))
        {
            return true;
        }

        int place = PlaceOf(number);
        found = place >= 0 ? Unpack(place) : null;
        return found is not null;
    }

    public bool TryGetRoute(ResourceName root, [NotNullWhen(true)] out Route? found)
    {
        if (_routes.TryGetValue(root, out found))
        {
            return true;
        }

        int place = _packed.Find(root);
        found = place >= 0 ? Unpack(place).Route : null;
        return found is not null;
    }

    /// <summary>Whether this member has a lock in the tree. Nothing is unpacked.</summary>
    public bool HasLockIn(ResourceName root) =>
        _routes.TryGetValue(root, out Route? route) ? route.Locks > 0 : _packed.Find(root) >= 0;

    /// <summary>The same, without requests that have never had a master to go to.</summary>
    public bool MayHoldIn(ResourceName root) => _routes.TryGetValue(root, out Route? route)
        ? route is { Locks: > 0, IsNew: false }
        : _packed.Find(root) >= 0;

    /// <inheritdoc cref="LargeMap{TKey, TValue}.Walk"/>
    public IEnumerable<Route> WalkRoutes() => _routes.Walk();

    /// <summary>No lock is packed until <see cref="NextOfWalk"/> has returned null, so that none escapes the walk.</summary>
    public void BeginWalk() => (_isWalking, _walked) = (true, null);

    /// <summary>The next lock that is not packed. Locks may come and go between calls.</summary>
    public LocalLock? NextOfWalk()
    {
        _walked = _walked is null ? First : _walked.Next;
        _isWalking = _walked is not null;
        return _walked;
    }

    /// <summary>Goes round and round the locks that are not packed; null without any.</summary>
    public LocalLock? NextInTurn()
    {
        LocalLock? next = _inTurn ?? First;
        _inTurn = next?.Next;
        return next;
    }

    /// <summary>The locks in one tree whose release is kept back.</summary>
    public IEnumerable<LocalLock> KeptReleasesOn(Route route) =>
        KeptReleases.Select(number => TryGetValue(number, out LocalLock? local) ? local : null)
            .OfType<LocalLock>()
            .Where(local => local.Route == route);

    public void AddRoute(Route added) => _routes.Add(added);

    public void RemoveRoute(Route removed) => _routes.Remove(removed.Name);

    /// <summary>Adds the newest lock.</summary>
    public void Add(LocalLock added)
    {
        added.Route.Locks++;
        NewestNumber = added.Number;
        Append(added);
        for (int looks = 0; looks < LooksForOne && !_isWalking; looks++)
        {
            LocalLock old = _next ?? First!;
            if (added.Number - old.Number < (ulong)unpacked || old == added)
            {
                _next = null;
                return;
            }

            _next = old.Next;
            if (old.IsAtRest)
            {
                Pack(old);
            }
        }
    }

    /// <summary>Removes a lock; its route stays.</summary>
    public void Remove(LocalLock removed)
    {
        _locks.Remove(removed.Number);
        KeptReleases.Remove(removed.Number);
        if (removed == _walked)
        {
            _walked = removed.Previous;
        }

        if (removed == _next)
        {
            _next = removed.Next;
        }

        if (removed == _inTurn)
        {
            _inTurn = removed.Next;
        }

        if (removed.Previous is null)
        {
            First = removed.Next;
        }
        else
        {
            removed.Previous.Next = removed.Next;
        }

        if (removed.Next is null)
        {
            Last = removed.Previous;
        }
        else
        {
            removed.Next.Previous = removed.Previous;
        }
    }

    public void Clear()
    {
        EndLending();
        _locks.Clear();
        _routes.Clear();
        _packed.Clear();
        KeptReleases.Clear();
        First = null;
        Last = null;
        _next = null;
        _inTurn = null;
    }

    private int PlaceOf(ulong number)
    {
        int place = _packed.FirstNumbered((uint)number);
        while (place >= 0 && PackedAt(place).IdNumber != number)
        {
            place = _packed.NextNumbered(place);
        }

        return place;
    }

    private void Append(LocalLock added)
    {
        _locks.Add(added);
        added.Previous = Last;
        if (Last is null)
        {
            First = added;
        }
        else
        {
            Last.Next = added;
        }

        Last = added;
    }

    private void Pack(LocalLock old)
    {
        Remove(old);
        RemoveRoute(old.Route);
        LockEntry entry = Lender?.Lend(old) ?? LockEntry.For(old);
        entry.Master = old.Route.Master;
        entry.Since = (uint)old.Route.Since.Value;
        entry.Operation = checked((ushort)old.Operation);
        _packed.AddNumber(_packed.Add(new PackedHold(entry)));
    }

    private LocalLock Unpack(int place)
    {
        LockEntry packed = PackedAt(place);
        _packed.Remove(place);
        var route = new Route(packed.Resource) { Master = packed.Master, Since = new Generation(packed.Since), Locks = 1 };
        route.IsFirstUse = true;
        var unpacked = new LocalLock(packed.IdNumber, route, packed.Owner)
        {
            State = LocalLockState.Held,
            IsHeld = true,
            Mode = packed.Mode,
            Requested = packed.Mode,
            Token = packed.Token,
            Operation = packed.Operation,
            SentOperation = packed.Operation,
        };
        packed.Operation = 0;
        Lender?.TakeBack(packed);
        AddRoute(route);
        Append(unpacked);
        return unpacked;
    }
}
