namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// The true wait-for graph of the simulated world at one moment, by the plain rules: a request waits for whatever those wait for who
/// hold what excludes it, and for all before it in the queue to be granted. Knows nothing of how deadlocks are searched for.
/// </summary>
internal sealed class WaitGraph(LockLedger ledger, Func<LockId, Transaction> transactionOf)
{
    private readonly Dictionary<LockId, HashSet<LockId>> _waitsFor = [];

    /// <summary>Adds what one master knows of one resource.</summary>
    public void Add(IReadOnlyList<(LockId Id, TableLockView View)> locks)
    {
        for (int i = 0; i < locks.Count; i++)
        {
            (LockId id, TableLockView waiter) = locks[i];
            if (waiter.State == TableLockState.Granted || !IsAsking(id, waiter.Operation))
            {
                continue;
            }

            HashSet<LockId> targets = _waitsFor.TryGetValue(id, out HashSet<LockId>? known) ? known : _waitsFor[id] = [];
            bool inOrder = !ledger.Find(id)!.Flags.HasFlag(LockFlags.NoOrder);
            for (int j = 0; j < locks.Count; j++)
            {
                (LockId other, TableLockView view) = locks[j];
                bool holds = view.State != TableLockState.Waiting && !LockCompatibility.AreCompatible(view.Granted, waiter.Requested);
                bool isBefore = inOrder && j < i && view.State != TableLockState.Granted;
                if (j != i && holds && LockLedger.Meet(id, waiter.Range, other, view.Range))
                {
                    targets.UnionWith(WaitsOfOwner(other, view.Operation));
                }

                if (j != i && isBefore && Follows(locks[i], locks[j]))
                {
                    AddPredecessor(locks, j, targets);
                }
            }
        }
    }

    /// <summary>The locks whose requests wait, in the end, for themselves; together those that wait for each other.</summary>
    public List<HashSet<LockId>> Deadlocks()
    {
        // Who waits for nobody that waits will get it. Nearly always nobody is left.
        HashSet<LockId> stuck = [.. _waitsFor.Keys];
        while (stuck.RemoveWhere(id => !_waitsFor[id].Any(stuck.Contains)) > 0)
        {
        }

        Dictionary<LockId, HashSet<LockId>> reached = stuck.ToDictionary(id => id, Reach);
        List<HashSet<LockId>> deadlocks = [];
        foreach (LockId id in stuck.Where(id => reached[id].Contains(id) && !deadlocks.Exists(d => d.Contains(id))))
        {
            deadlocks.Add([.. reached[id].Where(other => reached.TryGetValue(other, out HashSet<LockId>? back) && back.Contains(id))]);
        }

        return deadlocks;
    }

    private static bool Follows((LockId Id, TableLockView View) later, (LockId Id, TableLockView View) earlier) =>
        LockLedger.Meet(later.Id, later.View.Range, earlier.Id, earlier.View.Range)
        && (later.View.State == TableLockState.Converting
            || (later.View.Range ?? earlier.View.Range) is null
            || !LockCompatibility.AreCompatible(later.View.Requested, earlier.View.Requested));

    // A request that its user has given up links those before and after it until its master learns of that.
    private void AddPredecessor(IReadOnlyList<(LockId Id, TableLockView View)> locks, int at, HashSet<LockId> targets)
    {
        if (IsAsking(locks[at].Id, locks[at].View.Operation))
        {
            targets.Add(locks[at].Id);
            return;
        }

        for (int before = 0; before < at && ledger.HasRanges; before++)
        {
            if (locks[before].View.State != TableLockState.Granted && Follows(locks[at], locks[before]))
            {
                AddPredecessor(locks, before, targets);
            }
        }
    }

    private HashSet<LockId> Reach(LockId start)
    {
        HashSet<LockId> reached = [];
        Stack<LockId> open = new([start]);
        while (open.TryPop(out LockId at))
        {
            foreach (LockId next in _waitsFor.GetValueOrDefault(at) ?? [])
            {
                if (reached.Add(next))
                {
                    open.Push(next);
                }
            }
        }

        return reached;
    }

    // Who has the lock gives it up when it has got all it asks for. While its master has yet to hear of a conversion, nobody can say
    // who is in whose way.
    private IEnumerable<LockId> WaitsOfOwner(LockId id, uint operation) =>
        ledger.Find(id) is { } user && (user.Operation == operation || !user.IsAsking)
            ? transactionOf(id).Locks.Where(own => ledger.Find(own) is { IsAsking: true, CancelTried: false })
            : [];

    private bool IsAsking(LockId id, uint operation) =>
        ledger.Find(id) is { IsAsking: true, CancelTried: false } user && user.Operation == operation;
}
