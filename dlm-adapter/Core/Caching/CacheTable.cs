using System.Runtime.InteropServices;
using Cluster.Consensus;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.Caching;

/// <summary>
/// The unused locks of one process, without I/O. A lock has one user at a time; a second user gets a lock of its own from the
/// master. So the master alone decides exclusion, order and deadlocks, within the process too. After its first blocking notice a
/// lock serves no further user, so a waiter waits for one use at most. After each call the shell carries out and clears
/// <see cref="Released"/> and <see cref="Lowered"/>, before it passes a request on. Not thread-safe.
/// </summary>
/// <param name="maxLocks">How many unused locks are kept.</param>
/// <param name="maxIdle">How long.</param>
public sealed class CacheTable(int maxLocks, TimeSpan maxIdle)
{
    // What a request may have to clear out of its way: unused locks, and those whose user has asked for a weaker mode.
    private readonly Dictionary<string, CachedLock?> _index = new(StringComparer.Ordinal);
    private readonly LinkedList<CachedLock> _idle = [];

    /// <summary>Locks to release.</summary>
    public List<CachedLock> Released { get; } = [];

    /// <summary>Locks to convert down to their <see cref="CachedLock.Mode"/>; each at most once.</summary>
    public List<CachedLock> Lowered { get; } = [];

    /// <summary>How many locks are unused.</summary>
    public int Count => _idle.Count;

    internal CacheMutations Mutations { get; init; }

    /// <summary>
    /// An unused lock that covers the request, to be passed to <see cref="TryUse"/> or <see cref="GiveBack"/>. Null: ask the
    /// master; what the cache alone holds in the way is given up.
    /// </summary>
    public CachedLock? Take(in CacheRequest request)
    {
        CachedLock? found = request.IsCacheable ? _index.GetValueOrDefault(request.Resource) : null;
        while (found is not null && !Serves(found, request))
        {
            found = found.NextOnResource;
        }

        if (found is null)
        {
            ClearWay(request);
            return null;
        }

        if (Mutants.IsOn(Mutations, CacheMutations.LendTwice))
        {
            return found;
        }

        _idle.Remove(found.Place!);
        found.UsedMode = request.Mode;
        if (found.Mode == request.Mode)
        {
            Unindex(found);
        }

        return found;
    }

    /// <summary>False if the lock is wanted back, or needs tokens first.</summary>
    /// <param name="taken">From <see cref="Take"/>.</param>
    /// <param name="token">The user's own token (S6); none if the lock is shared, and its grant's token is good.</param>
    public bool TryUse(CachedLock taken, out FencingToken token)
    {
        token = FencingToken.None;
        if (taken.IsWanted || taken.TokensToReserve > 0)
        {
            return false;
        }

        if (taken.TokensLeft > 0)
        {
            token = taken.NextToken;
            taken.NextToken = new FencingToken(token.Value + 1);
            taken.TokensLeft--;
        }

        if (Mutants.IsOn(Mutations, CacheMutations.RepeatTokens))
        {
            taken.NextToken = token;
        }

        return true;
    }

    /// <summary>
    /// The master has reserved <see cref="CachedLock.TokensToReserve"/> tokens from this one on; none: it has not.
    /// </summary>
    public void AddTokens(CachedLock taken, FencingToken first)
    {
        if (first != FencingToken.None && taken.TokensToReserve is > 0 and int count)
        {
            (taken.NextToken, taken.TokensLeft) = (first, count);
            taken.NextBatch = Math.Min(count * 4, MasterReport.MaxTokens);
        }
    }

    /// <summary>Its user has finished.</summary>
    public void Put(CachedLock used, MonotonicTime now)
    {
        if (used.IsWanted)
        {
            GiveBack(used);
            return;
        }

        used.IdleSince = now;
        if (!used.IsIdle)
        {
            _idle.AddLast(used.Place ??= new LinkedListNode<CachedLock>(used));
        }

        if (!used.IsIndexed)
        {
            ref CachedLock? first = ref CollectionsMarshal.GetValueRefOrAddDefault(_index, used.Resource, out _);
            (used.NextOnResource, used.IsIndexed) = (first, true);
            first = used;
        }

        Keep(maxLocks);
    }

    /// <summary>A blocking notice came, perhaps before the user has heard of the grant, or after the lock's release.</summary>
    public void OnBlocking(CachedLock blocking)
    {
        Recall(blocking);
        if (Mutants.IsOn(Mutations, CacheMutations.ForgetNotices))
        {
            blocking.IsWanted = false;
        }
    }

    /// <summary>The lock serves no further user, and from here on holds no more than its present one has asked for.</summary>
    public void Recall(CachedLock wanted)
    {
        if (wanted.IsIdle)
        {
            GiveBack(wanted);
            return;
        }

        wanted.IsWanted = true;
        Unindex(wanted);
        if (wanted.Mode != wanted.UsedMode)
        {
            wanted.Mode = wanted.UsedMode;
            Lowered.Add(wanted);
        }
    }

    /// <summary>Releases a lock that has no user.</summary>
    public void GiveBack(CachedLock unused)
    {
        if (unused.IsIdle)
        {
            _idle.Remove(unused.Place!);
        }

        (unused.IsWanted, unused.UsedMode) = (true, unused.Mode);
        Unindex(unused);
        Released.Add(unused);
    }

    /// <summary>Recalls what would keep a request or conversion waiting although no user holds it in that mode.</summary>
    public void ClearWay(in CacheRequest request)
    {
        for (CachedLock? next = _index.GetValueOrDefault(request.Resource); next is { } kept;)
        {
            next = kept.NextOnResource;
            bool overlaps = kept.Range.First <= request.Last && request.First <= kept.Range.Last;
            if (overlaps && !LockCompatibility.AreCompatible(kept.Mode, request.Mode))
            {
                Recall(kept);
            }
        }
    }

    /// <summary>Releases the locks that have been unused longest, until <paramref name="count"/> are left.</summary>
    public void Keep(int count)
    {
        while (_idle.Count > count)
        {
            GiveBack(_idle.First!.Value);
        }
    }

    /// <summary>Releases the locks that have been unused for too long.</summary>
    public void Expire(MonotonicTime now)
    {
        while (_idle.First is { } oldest && now - oldest.Value.IdleSince >= maxIdle)
        {
            GiveBack(oldest.Value);
        }
    }

    private bool Serves(CachedLock kept, in CacheRequest request)
    {
        bool covers = request.UsesValue ? kept.Mode == request.Mode : LockCompatibility.Covers(kept.Mode, request.Mode);
        if (Mutants.IsOn(Mutations, CacheMutations.ServeAnyMode))
        {
            covers = true;
        }

        bool spans = request.IsExact
            ? kept.Range == (request.First, request.Last)
            : kept.Range.First <= request.First && request.Last <= kept.Range.Last;
        return covers && spans && kept.IsIdle && Equals(kept.Terms, request.Terms);
    }

    private void Unindex(CachedLock removed)
    {
        if (!removed.IsIndexed)
        {
            return;
        }

        _index.Remove(removed.Resource, out CachedLock? first);
        if (first == removed)
        {
            first = removed.NextOnResource;
        }
        else
        {
            CachedLock before = first!;
            while (before.NextOnResource != removed)
            {
                before = before.NextOnResource!;
            }

            before.NextOnResource = removed.NextOnResource;
        }

        (removed.NextOnResource, removed.IsIndexed) = (null, false);
        if (first is not null)
        {
            _index.Add(removed.Resource, first);
        }
    }
}
