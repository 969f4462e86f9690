namespace Cluster.Locks;

/// <summary>
/// Finds locks by their identity: a hash table threaded through the locks, so that an entry costs one reference.
/// </summary>
internal sealed class LockIndex
{
    private LinearBuckets<TableLock> _buckets = new();

    public int Count { get; private set; }

    public TableLock? Find(LockId id)
    {
        TableLock? found = _buckets[HashOf(id)];
        while (found is not null && !found.Id.Equals(id))
        {
            found = found.NextInBucket;
        }

        return found;
    }

    public void Add(TableLock added)
    {
        if (_buckets.AreFewFor(++Count))
        {
            InsertChain(_buckets.Split());
        }

        Insert(added);
    }

    public void Remove(TableLock removed)
    {
        ref TableLock? link = ref _buckets[HashOf(removed.Id)];
        while (link != removed)
        {
            link = ref link!.NextInBucket;
        }

        link = removed.NextInBucket;
        removed.NextInBucket = null;
        Count--;
        while (_buckets.AreManyFor(Count))
        {
            InsertChain(_buckets.Merge());
        }
    }

    private static uint HashOf(LockId id) => (uint)id.GetHashCode();

    private void Insert(TableLock added)
    {
        ref TableLock? bucket = ref _buckets[HashOf(added.Id)];
        added.NextInBucket = bucket;
        bucket = added;
    }

    private void InsertChain(TableLock? moved)
    {
        while (moved is not null)
        {
            TableLock? next = moved.NextInBucket;
            Insert(moved);
            moved = next;
        }
    }
}
