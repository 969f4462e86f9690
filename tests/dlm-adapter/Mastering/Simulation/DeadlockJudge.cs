using Cluster.Consensus;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Remembers which requests were ever part of a true deadlock, and holds the searches to it: nobody is refused who was not, the
/// right one is, and in time.
/// </summary>
internal sealed class DeadlockJudge(TimeSpan interval, LockLedger ledger, Func<LockId, Transaction> transactionOf)
{
    // Members recover a generation a moment apart, and a wait counts from there.
    private static readonly TimeSpan Skew = TimeSpan.FromMilliseconds(400);

    private readonly Dictionary<(LockId Id, uint Operation), List<HashSet<LockId>>> _ever = [];
    private readonly Dictionary<(LockId Id, uint Operation), (MonotonicTime Since, HashSet<LockId> With)> _deadlocked = [];
    private readonly Dictionary<(LockId Id, uint Operation), MonotonicTime> _asked = [];

    /// <summary>Requests refused to break a deadlock.</summary>
    public int Broken { get; private set; }

    /// <summary>Those of them whose deadlock somebody else had ended when their master refused them.</summary>
    public int BrokenTwice { get; private set; }

    /// <summary>From here on nothing fails any more, and deadlocks have to be broken in time.</summary>
    public MonotonicTime? CalmSince { get; set; }

    public void Asked(LockId id, MonotonicTime now) => _asked[KeyOf(id)] = now;

    /// <summary>The world has changed.</summary>
    /// <param name="deadlocks">The locks whose requests wait for each other.</param>
    /// <param name="now">The time.</param>
    public void Look(IEnumerable<HashSet<LockId>> deadlocks, MonotonicTime now)
    {
        var before = new Dictionary<(LockId Id, uint Operation), (MonotonicTime Since, HashSet<LockId> With)>(_deadlocked);
        _deadlocked.Clear();
        foreach (HashSet<LockId> deadlock in deadlocks)
        {
            foreach ((LockId Id, uint Operation) key in deadlock.Select(KeyOf))
            {
                // What is left when one of them got out is another deadlock.
                bool isKnown = before.TryGetValue(key, out (MonotonicTime Since, HashSet<LockId> With) known)
                    && known.With.IsSubsetOf(deadlock);
                MonotonicTime since = isKnown ? known.Since : now;
                Remember(key, deadlock);
                _deadlocked[key] = (since, deadlock);
                if (CalmSince is { } calm && now - MonotonicTime.Max(calm, since) > interval * 2)
                {
                    throw new Violation($"slow: since {since} {key} is part of a deadlock of {string.Join(", ", deadlock)}, and it is {now}");
                }
            }
        }
    }

    /// <summary>A master refuses a request, and the world is as it was last looked at.</summary>
    public void Refusing(LockId id, uint operation) => BrokenTwice += _deadlocked.ContainsKey((id, operation)) ? 0 : 1;

    /// <summary>A user is told that its request was refused.</summary>
    /// <param name="broken">The refusal.</param>
    /// <param name="isGrantedNow">Whether the same input has granted a request, which the ledger does not know yet.</param>
    public void Refused(BrokenDeadlock broken, Predicate<LockId> isGrantedNow)
    {
        Broken++;
        WaitEdge victim = broken.Cycle[^1];
        if (victim.Waiter != broken.Id || victim.Operation != broken.Operation
            || !(WasThere(broken) || IsThere(broken, isGrantedNow)))
        {
            throw new Violation($"phantom: {broken.Id} was refused for what was never a deadlock: {string.Join(", ", broken.Cycle)}");
        }

        int priority = transactionOf(broken.Id).Priority;
        MonotonicTime asked = _asked[(broken.Id, broken.Operation)];
        foreach (WaitEdge other in broken.Cycle)
        {
            (LockId, uint) key = (other.Waiter, other.Operation);
            int otherPriority = transactionOf(other.Waiter).Priority;
            if (otherPriority < priority || (otherPriority == priority && _asked[key] > asked + Skew))
            {
                throw new Violation($"victim: {broken.Id} was refused rather than {other.Waiter}: {string.Join(", ", broken.Cycle)}");
            }
        }
    }

    private void Remember((LockId Id, uint Operation) key, HashSet<LockId> deadlock)
    {
        if (!_ever.TryGetValue(key, out List<HashSet<LockId>>? all))
        {
            _ever.Add(key, [deadlock]);
        }
        else if (!all[^1].SetEquals(deadlock))
        {
            all.Add(deadlock);
        }
    }

    // There was a moment at which all of them waited for each other.
    private bool WasThere(BrokenDeadlock broken) =>
        _ever.TryGetValue((broken.Id, broken.Operation), out List<HashSet<LockId>>? all)
        && all.Exists(deadlock => broken.Cycle.All(edge => deadlock.Contains(edge.Waiter)));

    // The input that ends a recovery may queue a request and refuse it, and the world is not looked at in between. By what the
    // users know, each waiter is excluded by a lock that the next waiter's transaction holds.
    private bool IsThere(BrokenDeadlock broken, Predicate<LockId> isGrantedNow) =>
        Enumerable.Range(0, broken.Cycle.Count).All(at =>
        ledger.Find(broken.Cycle[at].Waiter) is { IsAsking: true } waiter
        && ledger.Find(broken.Cycle[at].Blocker!.Value.Id) is { } blocker
        && (blocker is { IsHeld: true, IsAsking: false } || isGrantedNow(blocker.Id))
        && blocker.Resource == waiter.Resource
        && LockLedger.Meet(waiter.Id, waiter.Terms, blocker.Id, blocker.Terms)
        && !LockCompatibility.AreCompatible(blocker.IsAsking ? blocker.Asked : blocker.Mode, waiter.Asked)
        && transactionOf(blocker.Id) == transactionOf(broken.Cycle[(at + 1) % broken.Cycle.Count].Waiter));

    private (LockId Id, uint Operation) KeyOf(LockId id) => (id, ledger.Find(id)!.Operation);
}
