using Cluster.Consensus;

namespace Cluster.Locks.Mastering;

/// <content>
/// Operations of this member's users that wait, and when each has waited long enough for a search. What is granted in the call
/// that asks for it never comes here.
/// </content>
public sealed partial class LockSpaceCore
{
    // Waits are looked at in steps of this part of the shortest interval among them.
    private const int LooksInInterval = 16;

    private readonly Dictionary<string, PendingWait> _waitsOfOwners = new(StringComparer.Ordinal);
    private readonly Stack<PendingWait> _waitPool = new();
    private PendingWait? _firstWait;
    private MonotonicTime _nextLook = MonotonicTime.DistantFuture;

    private void WaitIfAsking(LocalLock asking, in WaitTerms terms)
    {
        if (asking.State != LocalLockState.Asking || asking.Wait is not null)
        {
            return;
        }

        PendingWait wait = _waitPool.Count > 0 ? _waitPool.Pop() : new PendingWait();
        wait.Lock = asking;
        wait.Priority = terms.Priority;
        wait.Interval = terms.Interval ?? _options.DeadlockInterval;
        wait.Since = _now;
        wait.SearchAt = wait.Interval == WaitTerms.Never ? MonotonicTime.DistantFuture : _now + wait.Interval;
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
            Arm(_nextLook);
        }
    }

    private void EndWait(LocalLock ended)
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

    // A new lock that stands for itself holds nothing: whoever waits for it in a deadlock searches.
    private static bool MaySearch(PendingWait wait) => wait.Lock!.Owner is not null || wait.Lock.IsHeld;

    private void LookAtWaits()
    {
        if (_now < _nextLook)
        {
            if (_nextLook != MonotonicTime.DistantFuture)
            {
                Arm(_nextLook);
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

            if (wait.SearchAt <= _now)
            {
                StartSearch(wait);
                wait.SearchAt = Mutated(LockSpaceMutations.SearchOnce) ? MonotonicTime.DistantFuture : _now + wait.Interval;
            }

            earliest = MonotonicTime.Min(earliest, wait.SearchAt);
            shortest = wait.Interval < shortest ? wait.Interval : shortest;
        }

        _nextLook = earliest;
        if (earliest != MonotonicTime.DistantFuture)
        {
            _nextLook = MonotonicTime.Max(earliest, _now + (shortest / LooksInInterval));
            Arm(_nextLook);
        }
    }

    // Of the generation that is over. What is still under way of them is not looked at any more.
    private void ForgetSearches()
    {
        _ownProbes.Clear();
        for (PendingWait? wait = _firstWait; wait is not null; wait = wait.Next)
        {
            wait.ForgetSearches();
        }
    }
}
