namespace Cluster.Locks;

/// <summary>A queue for millions of entries, which grows without copying them and gives memory back as they go.</summary>
internal sealed class BlockQueue<T>
    where T : struct
{
    private const int BlockSize = 1024;

    // Only the last block can be empty, and only if it is the first too.
    private readonly Queue<Queue<T>> _later = new();
    private Queue<T> _first;
    private Queue<T> _last;

    public BlockQueue() => _first = _last = new();

    public bool IsEmpty => _first.Count == 0;

    public bool TryPeek(out T first) => _first.TryPeek(out first);

    public void Enqueue(T added)
    {
        if (_last.Count == BlockSize)
        {
            _later.Enqueue(_last = new(BlockSize));
        }

        _last.Enqueue(added);
    }

    public void RemoveFirst()
    {
        _first.Dequeue();
        if (_first.Count == 0 && _later.TryDequeue(out Queue<T>? next))
        {
            _first = next;
        }
    }

    public void Clear()
    {
        _later.Clear();
        _first.Clear();
        _last = _first;
    }
}
