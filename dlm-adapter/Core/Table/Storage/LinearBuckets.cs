namespace Cluster.Locks;

/// <summary>
/// The buckets of a hash table that grows and shrinks by one bucket at a time, so that no call rehashes it all (linear hashing:
/// Litwin, VLDB 1980). The caller inserts again the chain that <see cref="Split"/> or <see cref="Merge"/> returns.
/// </summary>
internal struct LinearBuckets<T>()
{
    private const int Least = 16;

    private T?[] _heads = new T?[Least];
    private uint _mask = Least - 1;
    private uint _count = Least;

    public readonly ref T? this[uint hash] => ref _heads[(hash & _mask) < _count ? hash & _mask : hash & (_mask >> 1)];

    public readonly bool AreFewFor(int entries) => entries > _count;

    // Small tables fill and empty all the time.
    public readonly bool AreManyFor(int entries) => _count > 1024 && entries < _count / 4;

    public T? Split()
    {
        if (_count > _mask)
        {
            _mask = (_mask << 1) | 1;
            Array.Resize(ref _heads, (int)_mask + 1);
        }

        return Take(_count++ & (_mask >> 1));
    }

    public T? Merge()
    {
        T? chain = Take(--_count);
        if (_count == (_mask >> 1) + 1)
        {
            _mask >>= 1;
            Array.Resize(ref _heads, (int)_count);
        }

        return chain;
    }

    private readonly T? Take(uint bucket)
    {
        T? chain = _heads[bucket];
        _heads[bucket] = default;
        return chain;
    }
}
