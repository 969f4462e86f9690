namespace Cluster.Locks;

/// <summary>
/// One of a resource's three queues: a list threaded through the locks themselves. The one before the first is the last.
/// </summary>
internal struct LockQueue
{
    public TableLock? Head;

    public readonly TableLock? Tail => Head?.Previous;

    public void AddTail(TableLock added)
    {
        added.Next = null;
        if (Head is null)
        {
            Head = added;
            added.Previous = added;
            return;
        }

        TableLock tail = Head.Previous!;
        tail.Next = added;
        added.Previous = tail;
        Head.Previous = added;
    }

    public void AddHead(TableLock added)
    {
        added.Next = Head;
        added.Previous = Head is null ? added : Head.Previous;
        if (Head is not null)
        {
            Head.Previous = added;
        }

        Head = added;
    }

    public void Remove(TableLock removed)
    {
        if (removed == Head)
        {
            Head = removed.Next;
        }
        else
        {
            removed.Previous!.Next = removed.Next;
        }

        // Whoever comes after it, or else the first one, is told who is before it now.
        if ((removed.Next ?? Head) is { } after)
        {
            after.Previous = removed.Previous;
        }

        removed.Previous = null;
        removed.Next = null;
    }
}
