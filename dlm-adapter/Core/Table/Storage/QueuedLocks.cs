namespace Cluster.Locks;

/// <summary>Who waits for a resource: two of its three queues. Few resources have any, so it is rented.</summary>
internal sealed class QueuedLocks
{
    public LockQueue Converting;
    public LockQueue Waiting;

    /// <summary>The modes wanted by conversions.</summary>
    public ModeCounts ConvertWanted;

    /// <summary>The modes wanted by waiters.</summary>
    public ModeCounts WaitWanted;

    /// <summary>How many are not held to the order of their queue.</summary>
    public int Unordered;

    /// <summary>Whose queues these are.</summary>
    public TableResource? Resource;

    // The neighbours among all contended resources.
    public QueuedLocks? Previous;
    public QueuedLocks? Next;

    public bool IsEmpty => Converting.Head is null && Waiting.Head is null;

    public void Add(TableLock queued, bool atHead)
    {
        bool waits = queued.State == TableLockState.Waiting;
        ref LockQueue queue = ref waits ? ref Waiting : ref Converting;
        (waits ? ref WaitWanted : ref ConvertWanted).Add(queued.Requested);
        Unordered += queued.Has(LockFlags.NoOrder) ? 1 : 0;
        if (atHead)
        {
            queue.AddHead(queued);
        }
        else
        {
            queue.AddTail(queued);
        }
    }

    public void Remove(TableLock queued)
    {
        bool waits = queued.State == TableLockState.Waiting;
        (waits ? ref Waiting : ref Converting).Remove(queued);
        (waits ? ref WaitWanted : ref ConvertWanted).Remove(queued.Requested);
        Unordered -= queued.Has(LockFlags.NoOrder) ? 1 : 0;
    }
}
