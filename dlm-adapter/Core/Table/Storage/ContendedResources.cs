namespace Cluster.Locks;

/// <summary>The resources for which somebody waits, in the order in which that began: a list threaded through their queues.</summary>
internal sealed class ContendedResources
{
    private QueuedLocks? _last;

    public int Count { get; private set; }

    public QueuedLocks? First { get; private set; }

    public void Add(QueuedLocks added, TableResource resource)
    {
        Count++;
        added.Resource = resource;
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

    public void Remove(QueuedLocks removed)
    {
        Count--;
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

        (removed.Resource, removed.Previous, removed.Next) = (null, null, null);
    }
}
