namespace Cluster.Locks;

/// <summary>
/// Finds sub-resources by name and parent: a hash table threaded through the resources, so that an entry costs one reference. They
/// are walked in the order in which they came, which is about the order in which they lie in memory.
/// </summary>
internal sealed class ResourceIndex
{
    private TableResource?[] _buckets = new TableResource?[16];
    private TableResource? _last;

    public int Count { get; private set; }

    public TableResource? First { get; private set; }

    public static ulong KeyOf(TableResource parent, ResourceName name) => (name.Hash ^ parent.Key) * 0x9E3779B97F4A7C15UL;

    public TableResource? Find(TableResource parent, ResourceName name)
    {
        TableResource? found = _buckets[BucketOf(KeyOf(parent, name))];
        while (found is not null && (found.Parent != parent || found.Name != name))
        {
            found = found.NextInBucket;
        }

        return found;
    }

    public void Add(TableResource added)
    {
        if (Count == _buckets.Length)
        {
            Grow();
        }

        Count++;
        Insert(added);
        added.Previous = _last;
        if (_last is null)
        {
            First = added;
        }
        else
        {
            _last.Next = added;
        }

        _last = added;
    }

    public void Remove(TableResource removed)
    {
        ref TableResource? link = ref _buckets[BucketOf(removed.Key)];
        while (link != removed)
        {
            link = ref link!.NextInBucket;
        }

        link = removed.NextInBucket;
        removed.NextInBucket = null;
        Count--;
        Unlink(removed);
    }

    private int BucketOf(ulong key) => (int)(key >> 32) & (_buckets.Length - 1);

    private void Insert(TableResource added)
    {
        ref TableResource? bucket = ref _buckets[BucketOf(added.Key)];
        added.NextInBucket = bucket;
        bucket = added;
    }

    private void Unlink(TableResource removed)
    {
        if (removed.Previous is null)
        {
            First = removed.Next;
        }
        else
        {
            removed.Previous.Next = removed.Next;
        }

        if (removed.Next is null)
        {
            _last = removed.Previous;
        }
        else
        {
            removed.Next.Previous = removed.Previous;
        }

        removed.Previous = null;
        removed.Next = null;
    }

    private void Grow()
    {
        TableResource?[] old = _buckets;
        _buckets = new TableResource?[old.Length * 2];
        foreach (TableResource? head in old)
        {
            for (TableResource? moved = head; moved is not null;)
            {
                TableResource? next = moved.NextInBucket;
                Insert(moved);
                moved = next;
            }
        }
    }
}
