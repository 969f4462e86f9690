namespace Cluster.Locks;

/// <summary>
/// Finds locks by their identity: a hash table threaded through the locks, so that an entry costs one reference.
/// </summary>
internal sealed class LockIndex
{
    private TableLock?[] _buckets = new TableLock?[16];

    public int Count { get; private set; }

    public TableLock? Find(LockId id)
    {
        TableLock? found = _buckets[BucketOf(id)];
        while (found is not null && !found.Id.Equals(id))
        {
            found = found.NextInBucket;
        }

        return found;
    }

    public void Add(TableLock added)
    {
        if (Count == _buckets.Length)
        {
            Grow();
        }

        Count++;
        Insert(added);
    }

    public void Remove(TableLock removed)
    {
        ref TableLock? link = ref _buckets[BucketOf(removed.Id)];
        while (link != removed)
        {
            link = ref link!.NextInBucket;
        }

        link = removed.NextInBucket;
        removed.NextInBucket = null;
        Count--;
    }

    private int BucketOf(LockId id) => id.GetHashCode() & (_buckets.Length - 1);

    private void Insert(TableLock added)
    {
        ref TableLock? bucket = ref _buckets[BucketOf(added.Id)];
        added.NextInBucket = bucket;
        bucket = added;
    }

    private void Grow()
    {
        TableLock?[] old = _buckets;
        _buckets = new TableLock?[old.Length * 2];
        foreach (TableLock? head in old)
        {
            for (TableLock? moved = head; moved is not null;)
            {
                TableLock? next = moved.NextInBucket;
                Insert(moved);
                moved = next;
            }
        }
    }
}
