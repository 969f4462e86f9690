using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Operations of this member's users that wait, and when each has waited long enough for a search. What is granted in the call
/// that asks for it never comes here.
/// </summary>
internal sealed class PendingWaits(LockSpaceView view)
{
    // Waits are looked at in steps of this part of the shortest interval among them.
    private const int LooksInInterval = 16;

    private readonly Dictionary<string, PendingWait> _waitsOfOwners = new(StringComparer.Ordinal);
    private readonly Stack<PendingWait> _waitPool = new();
    private PendingWait? _firstWait;
    private MonotonicTime _nextLook = MonotonicTime.DistantFuture;

    public void BeginIfAsking(LocalLock asking, in WaitTerms terms)
    {
        if (asking.State != LocalLockState.Asking || asking.Wait is not null)
        {
            return;
        }

        PendingWait wait = _waitPool.Count > 0 ? _waitPool.Pop() : new PendingWait();
        wait.Lock = asking;
        wait.Priority = terms.Priority;
        wait.Interval = terms.Interval ?? view.Options.DeadlockInterval;
        wait.Since = view.Now;
        wait.SearchAt = wait.Interval == WaitTerms.Never ? MonotonicTime.DistantFuture : view.Now + wait.Interval;
        asking.Wait = wait;
        wait.Next = _firstWait;
        _firstWait?.Previous = wait;
        _firstWait = wait;
        if (asking.Owner is { } owner)
        {
            if (_waitsOfOwners.TryGetValue(owner, out PendingWait? other))
            {
                wait.NextOfOwner = other;
                other.PreviousOfOwner = wait;
            }

            _waitsOfOwners[owner] = wait;
        }

        if (wait.SearchAt < _nextLook && MaySearch(wait))
        {
            _nextLook = wait.SearchAt;
            view.Arm(_nextLook);
        }
    }

    public void End(LocalLock ended)
    {
        if (ended.Wait is not { } wait)
        {
            return;
        }

        ended.Wait = null;
        wait.Next?.Previous = wait.Previous;
        if (wait.Previous is null)
        {
            _firstWait = wait.Next;
        }
        else
        {
            wait.Previous.Next = wait.Next;
        }

        wait.NextOfOwner?.PreviousOfOwner = wait.PreviousOfOwner;
        if (wait.PreviousOfOwner is not null)
        {
            wait.PreviousOfOwner.NextOfOwner = wait.NextOfOwner;
        }
        else if (ended.Owner is { } owner)
        {
            if (wait.NextOfOwner is null)
            {
                _waitsOfOwners.Remove(owner);
            }
            else
            {
                _waitsOfOwners[owner] = wait.NextOfOwner;
            }
        }

        wait.Reset();
        _waitPool.Push(wait);
    }

    /// <summary>The numbers of the locks that wait, in ascending order.</summary>
    public List<ulong> Numbers()
    {
        List<ulong> numbers = [];
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            numbers.Add(wait.Lock!.Number);
        }

        numbers.Sort();
        return numbers;
    }

    public void Clear()
    {
        _firstWait = null;
        _waitsOfOwners.Clear();
    }

    /// <summary>The first wait of the lock's owner; <see cref="PendingWait.NextOfOwner"/> leads to the others.</summary>
    public PendingWait? FirstOfOwner(LocalLock local) =>
        local.Owner is null ? local.Wait : _waitsOfOwners.GetValueOrDefault(local.Owner);

    /// <summary>The locks that wait in one tree.</summary>
    public IEnumerable<LocalLock> LocksOn(Route route)
    {
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            if (wait.Lock!.Route == route)
            {
                yield return wait.Lock;
            }
        }
    }

    // A new lock that stands for itself holds nothing: whoever waits for it in a deadlock searches.
    private static bool MaySearch(PendingWait wait) => wait.Lock!.Owner is not null || wait.Lock.IsHeld;

    /// <summary>Starts a search for each wait whose interval is over.</summary>
    public void StartDueSearches(DeadlockSearch search)
    {
        if (view.Now < _nextLook)
        {
            if (_nextLook != MonotonicTime.DistantFuture)
            {
                view.Arm(_nextLook);
            }

            return;
        }

        MonotonicTime earliest = MonotonicTime.DistantFuture;
        TimeSpan shortest = TimeSpan.MaxValue;
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            if (wait.SearchAt == MonotonicTime.DistantFuture || !MaySearch(wait))
            {
                continue;
            }

            if (wait.SearchAt <= view.Now)
            {
                search.Start(wait);
                wait.SearchAt = view.Now + wait.Interval;
                if (Mutants.IsOn(view.Mutations, LockSpaceMutations.SearchOnce))
                {
                    wait.SearchAt = MonotonicTime.DistantFuture;
                }
            }

            earliest = MonotonicTime.Min(earliest, wait.SearchAt);
            shortest = wait.Interval < shortest ? wait.Interval : shortest;
        }

        _nextLook = earliest;
        if (earliest != MonotonicTime.DistantFuture)
        {
            _nextLook = MonotonicTime.Max(earliest, view.Now + (shortest / LooksInInterval));
            view.Arm(_nextLook);
        }
    }

    /// <summary>Of the generation that is over. What is still under way of them is not looked at any more.</summary>
    public void ForgetSearches()
    {
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            wait.ForgetSearches();
        }
    }
}
