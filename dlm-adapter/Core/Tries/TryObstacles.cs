namespace Cluster.Locks;

/// <summary>The locks for which a master's table has refused tries, kept until the master sends each refusal.</summary>
internal sealed class TryObstacles
{
    /// <summary>The most that one refusal names.</summary>
    public const int MaxNamed = 64;

    private readonly Dictionary<LockId, List<LockId>> _ofTries = [];

    /// <summary>Records the holders, and then the queued operations, whose modes exclude the try.</summary>
    public void Record(TableLock refused)
    {
        List<LockId> found = [];
        TableResource resource = refused.Resource!;
        bool isOrdered = !refused.Has(LockFlags.NoOrder) && (!refused.IsHeld || refused.Has(LockFlags.QueCvt));
        if (refused.Entry is { } entry)
        {
            AddInRange(entry, isOrdered, found);
        }
        else
        {
            Add(resource.Granted.Head, refused, countsWanted: false, found);
            Add(resource.Queued?.Converting.Head, refused, isOrdered, found);
            Add(isOrdered && !refused.IsHeld ? resource.Queued?.Waiting.Head : null, refused, countsWanted: true, found);
        }

        if (found.Count > 0)
        {
            _ofTries[refused.Id] = found;
        }
    }

    /// <summary>Null if the try was refused only because it was not its turn.</summary>
    public IReadOnlyList<LockId>? Take(LockId refused) => _ofTries.Remove(refused, out List<LockId>? found) ? found : null;

    private static void Add(TableLock? head, TableLock refused, bool countsWanted, List<LockId> found)
    {
        for (TableLock? other = head; other is not null && found.Count < MaxNamed; other = other.Next)
        {
            if (other != refused
                && ((other.IsHeld && refused.IsBlockedBy(other.Granted))
                    || (countsWanted && refused.IsBlockedBy(other.Requested))))
            {
                found.Add(other.Id);
            }
        }
    }

    private static void AddInRange(RangeEntry refused, bool isOrdered, List<LockId> found)
    {
        RangeEntry? other = null;
        while (found.Count < MaxNamed && (other = refused.Index.NextInWay(refused, refused.Lock.Requested, other)) is not null)
        {
            if (refused.Lock.IsBlockedBy(other.Lock.Granted))
            {
                found.Add(other.Lock.Id);
            }
        }

        while (isOrdered && found.Count < MaxNamed && (other = refused.Index.NextAhead(refused, other)) is not null)
        {
            if (refused.Lock.IsBlockedBy(other.Lock.Requested) && !found.Contains(other.Lock.Id))
            {
                found.Add(other.Lock.Id);
            }
        }
    }
}
