namespace Cluster.Locks;

/// <summary>
/// Finds sub-resources by name and parent: a hash table threaded through the resources, so that an entry costs one reference. They
/// are walked in the order in which they came, which is about the order in which they lie in memory.
/// </summary>
internal sealed class ResourceIndex
{
    private LinearBuckets<TableResource> _buckets = new();
    private TableResource? _last;

    public int Count { get; private set; }

    public TableResource? First { get; private set; }

    public static ulong KeyOf(TableResource parent, ResourceName name) => (name.Hash ^ parent.Key) * 0x9E3779B97F4A7C15UL;

    public TableResource? Find(TableResource parent, ResourceName name)
    {
        TableResource? found = _buckets[HashOf(KeyOf(parent, name))];
        while (found is not null && (found.Parent != parent || found.Name != name))
        {
            found = found.NextInBucket;
        }

        return found;
    }

    public void Add(TableResource added)
    {
        if (_buckets.AreFewFor(++Count))
        {
            InsertChain(_buckets.Split());
        }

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
        ref TableResource? link = ref _buckets[HashOf(removed.Key)];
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

        Unlink(removed);
    }

    private static uint HashOf(ulong key) => (uint)(key >> 32);

    private void Insert(TableResource added)
    {
        ref TableResource? bucket = ref _buckets[HashOf(added.Key)];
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

    private void InsertChain(TableResource? moved)
    {
        while (moved is not null)
        {
            TableResource? next = moved.NextInBucket;
            Insert(moved);
            moved = next;
        }
    }
}
