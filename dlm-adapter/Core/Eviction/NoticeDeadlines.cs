using Cluster.Consensus;

namespace Cluster.Locks.Eviction;

/// <summary>
/// The deadlines on blocking notices of one lock server, without I/O. A notice proves only that a request was blocked once: it
/// may have been a try, or have timed out since. So a holder is late only if the master confirms, after the deadline, that one
/// still waits. The shell calls <see cref="Tick"/> several times a second. Not thread-safe.
/// </summary>
/// <param name="timeout">From a notice, or from the holder's last progress, to the deadline.</param>
/// <param name="grantOf">A lock's present token; none if it is not held. A release or any conversion answers a notice.</param>
public sealed class NoticeDeadlines<TLock>(TimeSpan timeout, Func<TLock, FencingToken> grantOf)
    where TLock : class
{
    private static readonly TimeSpan MaxTickGap = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TLock, Entry> _byLock = [];
    private readonly List<Entry> _entries = [];
    private MonotonicTime _now = MonotonicTime.DistantPast;
    private MonotonicTime _tickedAt;
    private ulong _lastCheck;

    /// <summary>The locks whose deadline runs, as of the last tick.</summary>
    public int Running { get; private set; }

    internal DeadlineMutations Mutations { get; init; }

    /// <summary>A notice goes to the lock's holder. Further ones do not move its deadline.</summary>
    public void OnNotice(TLock blocking, MonotonicTime now)
    {
        Advance(now);
        if (grantOf(blocking) == FencingToken.None)
        {
            return; // Its session has ended already.
        }

        if (!_byLock.TryGetValue(blocking, out Entry? entry))
        {
            _byLock.Add(blocking, entry = new Entry(blocking));
            _entries.Add(entry);
        }

        if (!entry.IsRunning || entry.Grant != grantOf(blocking))
        {
            entry.Grant = grantOf(blocking);
            Restart(entry);
        }
    }

    /// <summary>The holder is still at work under the lock.</summary>
    public void OnProgress(TLock held, MonotonicTime now)
    {
        Advance(now);
        if (Mutants.IsOn(Mutations, DeadlineMutations.IgnoreProgress))
        {
            return;
        }

        if (_byLock.GetValueOrDefault(held) is { IsRunning: true } entry)
        {
            Restart(entry);
        }
    }

    /// <summary>Holders may be waiting for a node without a lease: the time since the last tick is not theirs (L5).</summary>
    public void Excuse(MonotonicTime now)
    {
        foreach (Entry entry in _entries.Where(each => each.IsRunning))
        {
            entry.Due = MonotonicTime.Min(entry.Due + (now - _tickedAt), now + timeout);
        }
    }

    /// <summary>Adds the locks about which the master is to be asked; each answer goes to <see cref="OnChecked"/>.</summary>
    public void Tick(MonotonicTime now, List<(TLock Lock, ulong Check)> due)
    {
        Advance(now);
        _tickedAt = now;
        _entries.RemoveAll(entry => entry.Grant != grantOf(entry.Lock) && _byLock.Remove(entry.Lock));
        Running = _entries.Count(entry => entry.IsRunning);
        foreach (Entry entry in _entries)
        {
            if (entry.Check == 0 && entry.Due <= now)
            {
                entry.Check = ++_lastCheck;
                due.Add((entry.Lock, entry.Check));
            }
        }
    }

    /// <summary>The end of a check that <see cref="Tick"/> has asked for.</summary>
    /// <param name="held">The lock.</param>
    /// <param name="check">The check's number.</param>
    /// <param name="isBlocking">Whether a request waits for the lock; null if no master has answered.</param>
    /// <param name="now">The time.</param>
    public DeadlineVerdict OnChecked(TLock held, ulong check, bool? isBlocking, MonotonicTime now)
    {
        Advance(now);
        if (_byLock.GetValueOrDefault(held) is not { } entry || entry.Check != check || entry.Grant != grantOf(held))
        {
            return DeadlineVerdict.None; // The holder has reacted meanwhile.
        }

        if (Mutants.IsOn(Mutations, DeadlineMutations.EvictUnwanted) && isBlocking == false)
        {
            isBlocking = true;
        }

        if (isBlocking == true)
        {
            DeadlineVerdict verdict = entry.IsRunning ? DeadlineVerdict.Evict : DeadlineVerdict.NotifyAgain;
            Restart(entry);
            return verdict;
        }

        // A master does not repeat a notice under the same grant, so it is asked for as long as that lasts.
        entry.IsRunning &= isBlocking is null;
        (entry.Due, entry.Check) = (now + (timeout / 2), 0);
        if (Mutants.IsOn(Mutations, DeadlineMutations.ForgetUnwanted) && !entry.IsRunning)
        {
            entry.Due = MonotonicTime.DistantFuture;
        }

        return DeadlineVerdict.None;
    }

    /// <summary>When the lock's deadline ends; null if none runs.</summary>
    public MonotonicTime? DeadlineOf(TLock held) =>
        _byLock.GetValueOrDefault(held) is { IsRunning: true } entry && entry.Grant == grantOf(held) ? entry.Due : null;

    private void Restart(Entry entry) => (entry.IsRunning, entry.Due, entry.Check) = (true, _now + timeout, 0);

    // While the lock server stood still it neither delivered notices nor read answers, so that time is not the holders' (L3).
    private void Advance(MonotonicTime now)
    {
        bool hasPaused = _entries.Count > 0 && now - _now > MaxTickGap;
        _now = now;
        if (Mutants.IsOn(Mutations, DeadlineMutations.CountOwnPause))
        {
            return;
        }

        if (hasPaused)
        {
            foreach (Entry entry in _entries.Where(each => each.IsRunning))
            {
                Restart(entry);
            }
        }
    }

    private sealed class Entry(TLock held)
    {
        public TLock Lock { get; } = held;

        public FencingToken Grant { get; set; }

        /// <summary>False while no request is known to wait.</summary>
        public bool IsRunning { get; set; }

        public MonotonicTime Due { get; set; }

        /// <summary>The check whose answer is awaited; 0 for none.</summary>
        public ulong Check { get; set; }
    }
}
