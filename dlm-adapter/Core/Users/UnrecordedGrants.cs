using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Locks that were granted since the core's latest input, and that the core does not know yet. Most uncontended locks are
/// released before the next input, and then it never has to.
/// </summary>
internal sealed class UnrecordedGrants(LockSpaceCore core, UserLocks users)
{
    // Each request searches them all.
    private const int MaxCount = 32;

    // In the order of their tokens.
    private readonly Entry[] _entries = new Entry[MaxCount];
    private ulong _issued;

    /// <summary>How many are held.</summary>
    public int Count { get; private set; }

    /// <summary>True when <see cref="Record"/> has nothing to do: no token was issued since it was last called.</summary>
    public bool IsEmpty => _issued == 0;

    /// <summary>True when the request is a plain one on a root that this member masters, and that has no other lock.</summary>
    public bool CanGrant(ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms) =>
        (flags & ~LockFlags.NoQueue) == 0
        && !users.IsEnded
        && Count < MaxCount
        && core.CanGrantAtOnce(resource, users.Now)
        && LockCompatibility.IsDefined(mode)
        && terms == new WaitTerms(terms.Owner)
        && terms.Owner is null or { Length: > 0 and <= WaitTerms.MaxOwnerLength }
        && !IsLocked(resource);

    /// <summary>Makes the lock a held one. The caller has checked <see cref="CanGrant"/> and the lease.</summary>
    public void Grant(HostedLock asked, ResourceName resource, LockMode mode, string? owner)
    {
        core.Summary?.Add(resource);
        asked.Held = new LockGrant(mode, core.TokenAhead(_issued + 1), Demoted: false);
        _issued++;
        _entries[Count++] = new Entry(asked, owner);
        asked.Resource = resource;
        asked.State = HostedLockState.Held;
        users.Counters.Waiting++;
        users.Counters.Count(isGranted: true, isNew: true, users.Counters.Waits.Now);
    }

    /// <summary>Releases a lock; false when it is none of these.</summary>
    public bool TryRelease(HostedLock held)
    {
        for (int at = Count - 1; at >= 0; at--)
        {
            if (_entries[at].Lock == held)
            {
                for (Count--; at < Count; at++)
                {
                    _entries[at] = _entries[at + 1];
                }

                _entries[Count] = default;
                held.State = HostedLockState.Gone;
                users.Counters.Release(isHeld: true, isIdle: true);
                core.CountUnrecorded(held.Resource);
                core.Summary?.Remove(held.Resource);
                return true;
            }
        }

        return false;
    }

    /// <summary>Gives the core the held locks and the tokens that were used up, and adds the locks to the member's.</summary>
    public void Record()
    {
        if (IsEmpty)
        {
            return;
        }

        FencingToken last = core.TokenAhead(_issued);
        foreach ((HostedLock held, string? owner) in _entries.AsSpan(0, Count))
        {
            LockGrant grant = held.Held!.Value;
            held.IdNumber = core.RecordGrant(held.Resource, grant.Mode, owner, grant.Token).Number;
            core.Summary?.Remove(held.Resource); // The core has counted it again.
            users.Add(held);
        }

        Clear();
        if (Mutants.IsOn(users.Mutations, UserLockMutations.UnrecordedTokensReused))
        {
            return;
        }

        core.CountTokens(last);
    }

    /// <summary>
    /// The space ends, perhaps because the core has failed: adds the locks to the member's, under unused numbers.
    /// </summary>
    public void HandOver()
    {
        for (int at = 0; at < Count; at++)
        {
            HostedLock held = _entries[at].Lock;
            if (held.IdNumber == 0)
            {
                held.IdNumber = ulong.MaxValue - (ulong)at;
                users.Add(held);
            }
        }

        Clear();
    }

    private bool IsLocked(ResourceName resource)
    {
        if (Mutants.IsOn(users.Mutations, UserLockMutations.UnrecordedHolderIgnored))
        {
            return false;
        }

        for (int at = 0; at < Count; at++)
        {
            if (_entries[at].Lock.Resource == resource)
            {
                return true;
            }
        }

        return false;
    }

    private void Clear()
    {
        Array.Clear(_entries, 0, Count);
        Count = 0;
        _issued = 0;
    }

    private readonly record struct Entry(HostedLock Lock, string? Owner);
}
